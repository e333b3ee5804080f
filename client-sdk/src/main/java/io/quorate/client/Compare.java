package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.function.Consumer;

/**
 * A condition of a transaction on one key, or on every key of a range. The version, revisions and
 * lease of an absent key are 0. A comparison of values never holds for an absent key.
 *
 * @param range the key or keys to compare
 * @param target the field to compare
 * @param relation required relation of the field to the given number or value
 * @param number expected number, unless the target is the value
 * @param value expected value, if the target is the value
 * @param created create revision that the key must have too; 0 for any
 */
@Api
public record Compare(
    KeyRange range, Target target, Relation relation, long number, Bytes value, long created) {
  /** Creates a condition on one field. */
  public Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {
    this(range, target, relation, number, value, 0);
  }

  /** The field of a key that is compared. */
  public enum Target {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    LEASE
  }

  /** The required relation between the field and the given operand. */
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  public static Compare version(Bytes key, Relation relation, long version) {
    return new Compare(KeyRange.single(key), Target.VERSION, relation, version, Bytes.EMPTY);
  }

  public static Compare createRevision(Bytes key, Relation relation, long revision) {
    return new Compare(
        KeyRange.single(key), Target.CREATE_REVISION, relation, revision, Bytes.EMPTY);
  }

  public static Compare modRevision(Bytes key, Relation relation, long revision) {
    return new Compare(KeyRange.single(key), Target.MOD_REVISION, relation, revision, Bytes.EMPTY);
  }

  public static Compare value(Bytes key, Relation relation, Bytes value) {
    return new Compare(KeyRange.single(key), Target.VALUE, relation, 0, value);
  }

  public static Compare lease(Bytes key, Relation relation, long lease) {
    return new Compare(KeyRange.single(key), Target.LEASE, relation, lease, Bytes.EMPTY);
  }

  /** Returns the condition that the key exists. */
  public static Compare exists(Bytes key) {
    return version(key, Relation.GREATER, 0);
  }

  /** Returns the condition that the key does not exist. */
  public static Compare absent(Bytes key) {
    return version(key, Relation.EQUAL, 0);
  }

  /** Returns the same condition for every key of a range. */
  public Compare onEvery(KeyRange keys) {
    return new Compare(keys, target, relation, number, value, created);
  }

  /** Returns the same condition, which also fails once the key is deleted and created again. */
  public Compare createdAt(long revision) {
    return new Compare(range, target, relation, number, value, revision);
  }

  /** Passes this condition to the consumer as conditions on one field each. */
  void split(Consumer<Compare> to) {
    if (created == 0) {
      to.accept(this);
    } else {
      to.accept(createdAt(0));
      to.accept(new Compare(range, Target.CREATE_REVISION, Relation.EQUAL, created, Bytes.EMPTY));
    }
  }
}
