/**
 * Runs the change feeds of archives, mirrors and sinks, and identifies them. Internal to this
 * module.
 */
@NullMarked
package io.quorate.datamove.feed;

import org.jspecify.annotations.NullMarked;
