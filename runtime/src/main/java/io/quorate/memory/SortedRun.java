package io.quorate.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Entries of an {@link ExternalSort} in key order, in blocks of a file. Thread-safe. */
record SortedRun<K extends Comparable<? super K>>(SpoolFile file, List<Block<K>> blocks) {
  record Block<K>(long offset, int length, K last) {}

  static <K extends Comparable<? super K>, T> SortedRun<K> write(
      Iterator<T> sorted, SpoolFile file, ExternalSort.Format<K, T> format, int blockBytes) {
    List<Block<K>> blocks = new ArrayList<>();
    List<T> block = new ArrayList<>();
    int bytes = 0;
    while (sorted.hasNext()) {
      T entry = sorted.next();
      block.add(entry);
      bytes += format.size(entry);
      if (bytes >= blockBytes || !sorted.hasNext()) {
        ByteBuffer out = ByteBuffer.allocate(bytes);
        block.forEach(each -> format.write(each, out));
        blocks.add(new Block<>(file.append(out.array()), bytes, format.key(entry)));
        block.clear();
        bytes = 0;
      }
    }
    return new SortedRun<>(file, blocks);
  }

  /**
   * Returns the index of the first block with this key or a greater one; the number of blocks if
   * there is none.
   */
  int find(K key) {
    int low = 0;
    int high = blocks.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (blocks.get(middle).last().compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  ByteBuffer read(int index) {
    Block<K> block = blocks.get(index);
    return ByteBuffer.wrap(file.read(block.offset(), block.length()));
  }
}
