package io.quorate.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks the encoding of tuples against FoundationDB's specification and against the order of their
 * elements.
 */
final class TupleProperties {
  private static final List<Class<?>> TYPE_ORDER = List.of(
      Bytes.class, String.class, Tuple.class, Long.class, Double.class, Boolean.class, UUID.class);

  @Test
  void encodingIsThatOfFoundationDb() {
    assertThat(Tuple.of(Bytes.utf8("foo\0bar")).pack().toHex()).isEqualTo("01666f6f00ff62617200");
    assertThat(Tuple.of("F\u00d4O\0bar").pack().toHex()).isEqualTo("0246c3944f00ff62617200");
    assertThat(
            Tuple.of(Tuple.of(Bytes.utf8("foo\0bar"), null, Tuple.of())).pack().toHex())
        .isEqualTo("0501666f6f00ff6261720000ff050000");
    assertThat(Tuple.of(-5551212).pack().toHex()).isEqualTo("11ab4b93");
    assertThat(Tuple.of(Long.MIN_VALUE).pack().toHex()).isEqualTo("0c7fffffffffffffff");
  }

  @Seeds(20)
  void bytesHaveTheOrderOfTheElements(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      Tuple left = tuple(random, 0);
      Tuple right = tuple(random, 0);
      assertThat(Tuple.unpack(left.pack()).elements()).isEqualTo(left.elements());
      assertThat(Integer.signum(left.pack().compareTo(right.pack())))
          .as("%s, %s", left, right)
          .isEqualTo(Integer.signum(compare(left, right)));
    }
  }

  @Test
  void aSubspaceExcludesTextsThatOnlyStartAlike() {
    KeyRange range = Subspace.of("a").range();
    assertThat(range.contains(Tuple.of("a", Long.MAX_VALUE).pack())).isTrue();
    assertThat(range.contains(Tuple.of("a\0b").pack())).isFalse();
    assertThat(range.contains(Tuple.of("ab").pack())).isFalse();
  }

  @Test
  void invalidInputIsRefused() {
    for (String hex :
        List.of("02ff00", "0261", "1c8000000000000000", "1500", "99", "05".repeat(100))) {
      assertThatIllegalArgumentException()
          .as(hex)
          .isThrownBy(() -> Tuple.unpack(Bytes.fromHex(hex)));
    }
    assertThatIllegalArgumentException().isThrownBy(() -> Tuple.of("\ud800"));
    assertThatIllegalArgumentException().isThrownBy(() -> Tuple.of(1.5f));
  }

  private static Tuple tuple(Random random, int depth) {
    @Nullable Object[] elements = new Object[random.nextInt(3)];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = switch (random.nextInt(depth < 2 ? 9 : 8)) {
        case 0 -> null;
        case 1 -> Bytes.fromHex(List.of("", "00", "00ff", "ff", "0001").get(random.nextInt(5)));
        case 2 -> List.of("", "\0", "a", "a\0", "ab", "\u00e9").get(random.nextInt(6));
        case 3, 4 -> random.nextLong() >> random.nextInt(64);
        case 5 ->
          List.of(-0.0, 0.0, -1.5, 2e300, Double.NEGATIVE_INFINITY, Double.NaN)
              .get(random.nextInt(6));
        case 6 -> random.nextBoolean();
        case 7 -> new UUID(random.nextLong(), random.nextLong());
        default -> tuple(random, depth + 1);
      };
    }
    return Tuple.of(elements);
  }

  @SuppressWarnings("unchecked")
  private static int compare(@Nullable Object left, @Nullable Object right) {
    if (left == null || right == null) {
      return Boolean.compare(left != null, right != null);
    }
    if (left.getClass() != right.getClass()) {
      return TYPE_ORDER.indexOf(left.getClass()) - TYPE_ORDER.indexOf(right.getClass());
    }
    if (left instanceof Tuple tuple) {
      Tuple other = (Tuple) right;
      for (int i = 0; i < Math.min(tuple.size(), other.size()); i++) {
        int order = compare(tuple.elements().get(i), other.elements().get(i));
        if (order != 0) {
          return order;
        }
      }
      return tuple.size() - other.size();
    }
    return left instanceof UUID
        ? left.toString().compareTo(right.toString())
        : ((Comparable<Object>) left).compareTo(right);
  }
}
