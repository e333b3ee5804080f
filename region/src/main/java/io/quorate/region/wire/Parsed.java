package io.quorate.region.wire;

import io.quorate.model.Bytes;
import io.quorate.region.command.Command;
import io.quorate.region.command.Refusal;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.order.Footprint;

/** A parsed and valid request body, or the refusal of an invalid one. */
public sealed interface Parsed {
  /** One for each permitted type. A switch over them has no default, so a new type needs a case. */
  enum Kind {
    WRITE,
    RANGE,
    GET,
    LEASES,
    TXNS,
    REFUSED
  }

  Kind kind();

  /** A command for the log. */
  record Write(Command command) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.WRITE;
    }
  }

  /**
   * A range read.
   *
   * @param serializable whether any replica may serve it from its applied state
   */
  record Range(RangeQuery query, boolean serializable) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.RANGE;
    }
  }

  /** A read of the newest version of one key. */
  record Get(Bytes key) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.GET;
    }
  }

  /**
   * A query about leases, which the leader answers from memory or disk.
   *
   * @param footprint keys and ranges that must be in the region
   */
  record Leases(Footprint footprint) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.LEASES;
    }
  }

  /**
   * A query about transactions, which the leader answers from memory or through its log.
   *
   * @param footprint keys and ranges that must be in the region
   * @param claims greatest revision that the caller claims to be assigned
   */
  record Txns(Footprint footprint, long claims) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.TXNS;
    }
  }

  /** An invalid request. */
  record Refused(Refusal refusal) implements Parsed {
    @Override
    public Kind kind() {
      return Kind.REFUSED;
    }
  }
}
