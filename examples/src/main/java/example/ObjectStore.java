package example;

import io.quorate.client.KvClient;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.Subspace;
import io.quorate.client.typed.Tuple;
import io.quorate.client.typed.TypedView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The metadata of an object store: the size of each object, and the bytes that a bucket uses. */
public final class ObjectStore {
  private final KvClient client;

  /** The key is (bucket, name). */
  private final TypedView<Tuple, Long> sizes;

  private final TypedView<String, Long> usage;

  public ObjectStore(KvClient client) {
    this.client = client;
    this.sizes =
        TypedView.of(client, Subspace.of("example", "objects"), Codecs.TUPLE, Codecs.LONG);
    this.usage = TypedView.of(client, Subspace.of("example", "usage"), Codecs.STRING, Codecs.LONG);
  }

  /** Creates or replaces an object. The addition does not conflict with other uploads. */
  public void put(String bucket, String name, long size) {
    Tuple key = Tuple.of(bucket, name);
    client.blocking().transact(tx -> {
      long replaced = sizes.in(tx).get(key).orElse(0L);
      sizes.in(tx).put(key, size);
      usage.in(tx).add(bucket, size - replaced);
      return replaced;
    });
  }

  /** Returns a number that changes with each write of the object, for HTTP's ETag. */
  public Optional<Long> version(String bucket, String name) {
    return sizes.getEntry(Tuple.of(bucket, name)).map(Entry::revision);
  }

  /** Returns the first names that have a prefix and follow another name, like S3's ListObjects. */
  public List<String> list(String bucket, String prefix, String startAfter, int limit) {
    Scan<Tuple> scan = Scan.withPrefix(Tuple.of(bucket, prefix))
        .afterKey(Tuple.of(bucket, startAfter))
        .withLimit(limit);
    return sizes.scan(scan).map(entry -> entry.key().getString(1)).toList();
  }

  /** Deletes objects in one transaction, and returns how many existed. */
  public int delete(String bucket, List<String> names) {
    List<Tuple> keys = names.stream().map(name -> Tuple.of(bucket, name)).toList();
    return client
        .blocking()
        .transact(tx -> {
          Map<Tuple, Long> found = sizes.in(tx).getAll(keys);
          sizes.in(tx).deleteAll(found.keySet());
          found.values().forEach(size -> usage.in(tx).add(bucket, -size));
          return found.size();
        })
        .value();
  }

  /** Counts the objects of a bucket without reading them. */
  public long count(String bucket) {
    return sizes.count(Scan.startingWith(Tuple.of(bucket)));
  }

  public long usedBytes(String bucket) {
    return usage.get(bucket).orElse(0L);
  }

  /** Adds up all sizes of a bucket at one revision, in four parts at the same time. */
  public long audit(String bucket) {
    return sizes.split(Scan.startingWith(Tuple.of(bucket)), 4).parallelStream()
        .mapToLong(part -> sizes.scan(part).mapToLong(Entry::value).sum())
        .sum();
  }
}
