/**
 * Backups, restores, archives, mirrors and migrations. Each class collects options, and then runs
 * on the caller's thread.
 */
@Api
@NullMarked
package io.quorate.datamove;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
