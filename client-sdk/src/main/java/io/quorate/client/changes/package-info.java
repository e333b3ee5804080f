/**
 * A resumable stream of all changes of a range: first a consistent copy, then every later change.
 */
@Api
@NullMarked
package io.quorate.client.changes;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
