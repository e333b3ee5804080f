/** What all copies share: batches, retries and progress. Internal to this module. */
@NullMarked
package io.quorate.datamove.transfer;

import org.jspecify.annotations.NullMarked;
