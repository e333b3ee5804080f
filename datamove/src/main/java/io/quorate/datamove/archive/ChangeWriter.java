package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.model.Batcher;
import java.util.List;

/** Writes the changes of a running archive. Not thread-safe. Blocks on I/O. */
interface ChangeWriter extends AutoCloseable {
  /** Maximum size of a block with several records. */
  int BLOCK_BYTES = 2 << 20;

  /**
   * Appends records. They end with a checkpoint, or with a change if they are a fragment of one
   * revision. Further fragments of that revision follow, and the last one ends with the revision's
   * checkpoint. A revision counts only with its checkpoint.
   */
  void append(List<KeyValue> records);

  /**
   * Makes records durable when they are due. Must be called about once per second.
   *
   * @return the last revision that is durable
   */
  long sync();

  /** Makes all records durable. */
  @Override
  void close();

  /** Returns records as blocks of a limited size. */
  static List<byte[]> blocks(List<KeyValue> records) {
    return Batcher.divide(records, Integer.MAX_VALUE, BLOCK_BYTES, KeyBatches::bytes).stream()
        .map(BackupBlock::encode)
        .toList();
  }
}
