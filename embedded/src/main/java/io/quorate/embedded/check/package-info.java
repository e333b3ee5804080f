/**
 * Checks the results that clients received from transactions: some order of all transactions must
 * explain them and agree with real time. Pure. Used by the soak, by the tests of this module and by
 * users' tests.
 */
@Internal
@NullMarked
package io.quorate.embedded.check;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
