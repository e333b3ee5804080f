/**
 * Commands that inspect and change regions, stores, schedulers and history, and that recover a
 * cluster.
 */
@NullMarked
package io.quorate.cli.admin;

import org.jspecify.annotations.NullMarked;
