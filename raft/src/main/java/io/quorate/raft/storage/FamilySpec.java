package io.quorate.raft.storage;

import io.quorate.api.Api;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyOptions;

/**
 * A column family of the application in the shared database.
 *
 * @param name not {@code default}, {@code log} or {@code raft}
 * @param tune adjusts options that already contain the database's defaults (shared cache, bloom
 *     filter, LZ4); called on the opening thread
 * @param sequencePrefixBytes length of a key prefix under which each new key is next to the
 *     previous one; 0 if there is none. RocksDB then keeps the position for each prefix instead of
 *     searching its write buffer. For few prefixes only
 * @param onDemand whether the family exists only after {@link RaftDatabase#createFamily}. Until
 *     then, a version of the application that does not know it can open the database
 */
@Api
public record FamilySpec(
    String name, Consumer<ColumnFamilyOptions> tune, int sequencePrefixBytes, boolean onDemand) {
  public FamilySpec(String name, Consumer<ColumnFamilyOptions> tune, int sequencePrefixBytes) {
    this(name, tune, sequencePrefixBytes, false);
  }

  public FamilySpec(String name, Consumer<ColumnFamilyOptions> tune) {
    this(name, tune, 0);
  }

  /** Returns a family with the default options and a {@link #sequencePrefixBytes}. */
  public static FamilySpec sequential(String name, int prefixBytes) {
    return new FamilySpec(name, options -> {}, prefixBytes);
  }

  public static FamilySpec plain(String name) {
    return new FamilySpec(name, options -> {});
  }
}
