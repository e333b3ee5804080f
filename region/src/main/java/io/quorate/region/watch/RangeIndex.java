package io.quorate.region.watch;

import io.quorate.memory.ShrinkingMap;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holders of all ranges that contain a key. Single keys are found by hash. Other ranges
 * are in an interval tree: a treap ordered by start, whose nodes store the greatest end below them.
 * So a change takes logarithmic time. Not thread-safe.
 *
 * @param <H> holder; each has one range, and is compared by identity
 */
final class RangeIndex<H> {
  private static final class Node<H> {
    final KeyRange range;
    final H holder;

    /** Orders ranges with equal starts. */
    final long number;

    final int priority;
    Bytes greatestEnd;

    @Nullable
    Node<H> left;

    @Nullable
    Node<H> right;

    Node(KeyRange range, H holder, long number, int priority) {
      this.range = range;
      this.holder = holder;
      this.number = number;
      this.priority = priority;
      this.greatestEnd = range.end();
    }

    boolean isBefore(Node<H> other) {
      int byStart = range.start().compareTo(other.range.start());
      return byStart == 0 ? number < other.number : byStart < 0;
    }

    Node<H> withChildren(@Nullable Node<H> newLeft, @Nullable Node<H> newRight) {
      left = newLeft;
      right = newRight;
      greatestEnd = greater(greater(range.end(), newLeft), newRight);
      return this;
    }

    private static Bytes greater(Bytes end, @Nullable Node<?> tree) {
      return tree == null || KeyRange.compareEnds(end, tree.greatestEnd) >= 0
          ? end
          : tree.greatestEnd;
    }
  }

  private final Map<Bytes, Set<H>> singles = new ShrinkingMap<>();
  private final Map<H, Node<H>> nodes = new ShrinkingMap<>();
  private @Nullable Node<H> root;
  private long added;

  void add(KeyRange range, H holder) {
    if (range.isSingle()) {
      singles.computeIfAbsent(range.start(), key -> new LinkedHashSet<>(2)).add(holder);
    } else {
      Node<H> node =
          new Node<>(range, holder, added++, ThreadLocalRandom.current().nextInt());
      nodes.put(holder, node);
      root = insert(root, node);
    }
  }

  private static <H> Node<H> insert(@Nullable Node<H> tree, Node<H> node) {
    if (tree == null) {
      return node;
    }
    if (node.isBefore(tree)) {
      Node<H> left = insert(tree.left, node);
      return left.priority > tree.priority
          ? left.withChildren(left.left, tree.withChildren(left.right, tree.right))
          : tree.withChildren(left, tree.right);
    }
    Node<H> right = insert(tree.right, node);
    return right.priority > tree.priority
        ? right.withChildren(tree.withChildren(tree.left, right.left), right.right)
        : tree.withChildren(tree.left, right);
  }

  void remove(KeyRange range, H holder) {
    if (range.isSingle()) {
      Set<H> holders = singles.get(range.start());
      if (holders != null && holders.remove(holder) && holders.isEmpty()) {
        singles.remove(range.start());
      }
    } else {
      Node<H> node = nodes.remove(holder);
      root = node == null ? root : delete(root, node);
    }
  }

  private static <H> @Nullable Node<H> delete(@Nullable Node<H> tree, Node<H> node) {
    if (tree == null || tree.number == node.number) {
      return join(node.left, node.right);
    }
    return node.isBefore(tree)
        ? tree.withChildren(delete(tree.left, node), tree.right)
        : tree.withChildren(tree.left, delete(tree.right, node));
  }

  /** Joins two trees. All ranges of the first one come before those of the second. */
  private static <H> @Nullable Node<H> join(@Nullable Node<H> first, @Nullable Node<H> second) {
    if (first == null || second == null) {
      return first == null ? second : first;
    }
    return first.priority > second.priority
        ? first.withChildren(first.left, join(first.right, second))
        : second.withChildren(join(first, second.left), second.right);
  }

  /** Passes on each holder whose range contains the key, once. */
  void find(Bytes key, Consumer<H> to) {
    Set<H> exact = singles.get(key);
    if (exact != null) {
      exact.forEach(to);
    }
    find(root, key, to);
  }

  private static <H> void find(@Nullable Node<H> tree, Bytes key, Consumer<H> to) {
    if (tree == null || (!tree.greatestEnd.isEmpty() && tree.greatestEnd.compareTo(key) <= 0)) {
      return;
    }
    find(tree.left, key, to);
    if (tree.range.start().compareTo(key) <= 0) {
      if (tree.range.contains(key)) {
        to.accept(tree.holder);
      }
      find(tree.right, key, to);
    }
  }
}
