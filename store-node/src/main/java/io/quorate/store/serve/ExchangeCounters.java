package io.quorate.store.serve;

import io.quorate.concurrent.BatchCounter;

/**
 * Batch sizes on the streams of clients. Thread-safe.
 *
 * @param received messages and the requests in them
 * @param sent messages and the responses in them
 * @param wakeUps of the event loops for responses, and the responses that each sent
 */
public record ExchangeCounters(BatchCounter received, BatchCounter sent, BatchCounter wakeUps) {
  ExchangeCounters() {
    this(new BatchCounter(), new BatchCounter(), new BatchCounter());
  }
}
