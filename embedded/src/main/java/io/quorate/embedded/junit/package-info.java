/**
 * A cluster for JUnit 5 tests: annotate a test class with {@link WithQuorate}. Needs JUnit on the
 * class path.
 */
@Api
@NullMarked
package io.quorate.embedded.junit;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
