package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The condition that a key has a lease and a create revision, as one {@link Compare}. A recipe can
 * return only one, and the released record cannot gain a component. So the create revision travels
 * in the value, which a comparison of leases does not use, and {@link Txn} makes two conditions of
 * it. Stateless.
 *
 * @hidden
 */
@Internal
public final class OwnerCondition {
  private static final Bytes MARK = Bytes.utf8("quorate/created/");

  private OwnerCondition() {}

  public static Compare of(Bytes key, long lease, long createRevision) {
    Compare leased = Compare.lease(key, Compare.Relation.EQUAL, lease);
    Bytes created =
        Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(createRevision).array());
    return new Compare(
        leased.range(), leased.target(), leased.relation(), lease, MARK.concat(created));
  }

  /** Returns an immutable list in which two plain conditions replace each of this kind. */
  static List<Compare> expand(List<Compare> compares) {
    List<Compare> given = List.copyOf(compares);
    for (int i = 0; i < given.size(); i++) {
      Compare compare = given.get(i);
      if (compare.target() == Compare.Target.LEASE
          && compare.value().length() == MARK.length() + Long.BYTES
          && compare.value().startsWith(MARK)) {
        List<Compare> plain = new ArrayList<>(given);
        long created = compare.value().asReadOnlyBuffer().getLong(MARK.length());
        plain.set(i, equal(compare, Compare.Target.LEASE, compare.number()));
        plain.add(equal(compare, Compare.Target.CREATE_REVISION, created));
        given = List.copyOf(plain);
      }
    }
    return given;
  }

  private static Compare equal(Compare both, Compare.Target target, long number) {
    return new Compare(both.range(), target, Compare.Relation.EQUAL, number, Bytes.EMPTY);
  }
}
