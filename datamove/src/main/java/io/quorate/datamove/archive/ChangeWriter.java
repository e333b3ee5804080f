package io.quorate.datamove.archive;

import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import java.util.ArrayList;
import java.util.List;

/** Writes the changes of a running archive. Not thread-safe. Blocks on I/O. */
interface ChangeWriter extends AutoCloseable {
  /** Size from which a new block is started. */
  int BLOCK_BYTES = 8 << 20;

  /** Appends records that end with a checkpoint. */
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
    List<byte[]> blocks = new ArrayList<>();
    int start = 0;
    long size = 0;
    for (int i = 0; i < records.size(); i++) {
      size += records.get(i).key().length() + records.get(i).value().length();
      if (size >= BLOCK_BYTES || i == records.size() - 1) {
        blocks.add(BackupBlock.encode(records.subList(start, i + 1)));
        start = i + 1;
        size = 0;
      }
    }
    return blocks;
  }
}
