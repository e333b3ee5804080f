/**
 * Transactions over several regions: their reads and writes, the commit protocol, and the
 * resolution of lock conflicts. All decisions are pure functions.
 */
@NullMarked
package io.quorate.client.txn;

import org.jspecify.annotations.NullMarked;
