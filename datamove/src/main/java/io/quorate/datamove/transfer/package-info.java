/** What all copies share: batches, retries and progress. */
@NullMarked
package io.quorate.datamove.transfer;

import org.jspecify.annotations.NullMarked;
