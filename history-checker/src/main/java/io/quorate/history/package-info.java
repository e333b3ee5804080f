/**
 * Checks the results that clients received from transactions: some order of all transactions must
 * explain them and agree with real time. Pure.
 */
@NullMarked
package io.quorate.history;

import org.jspecify.annotations.NullMarked;
