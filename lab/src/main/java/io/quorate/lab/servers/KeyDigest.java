package io.quorate.lab.servers;

import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.backup.BackupBlock;
import io.quorate.model.KeyRange;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Hashes all keys of a cluster with their values and revisions. Stateless; blocks. */
final class KeyDigest {
  private KeyDigest() {}

  /** @param revision 0: the newest */
  static String of(QuorateClient client, long revision) {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    PageReader pages =
        client.pages(KeyRange.ALL, RangeOptions.DEFAULT.at(revision).withBelowCompacted());
    for (Optional<RangeResult> page = pages.next().join();
        page.isPresent();
        page = pages.next().join()) {
      // One by one, since the borders of the pages differ between clusters.
      for (KeyValue kv : page.get().kvs()) {
        digest.update(BackupBlock.encode(List.of(kv)));
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
