package io.quorate.bench.controlplane;

import com.google.protobuf.ByteString;
import io.quorate.bench.setup.Endpoints;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Writes and lists one resource with the requests of an API server's storage layer. Thread-safe.
 */
final class ResourceStore {
  private static final int PAGE_KEYS = 500;

  /** All objects at one revision. */
  record Listing(long revision, ObjectCache objects) {}

  private final Endpoints endpoints;
  private final Resource resource;
  private final AtomicLongArray revisions;
  private final LongAdder writes = new LongAdder();
  private final LongAdder conflicts = new LongAdder();

  /** Lists the existing objects. Blocks. */
  ResourceStore(Endpoints endpoints, Resource resource) {
    this.endpoints = endpoints;
    this.resource = resource;
    this.revisions = new AtomicLongArray(resource.objects());
    ObjectCache existing = list().objects();
    for (int object = 0; object < resource.objects(); object++) {
      revisions.set(object, existing.revision(object));
    }
  }

  Resource resource() {
    return resource;
  }

  boolean exists(int object) {
    return revisions.get(object) != 0;
  }

  /**
   * Creates or updates an object, unless it has changed since its last known revision.
   *
   * @param lease 0 for none
   */
  CompletableFuture<?> put(int object, long lease, SplittableRandom random) {
    PutRequest.Builder put = PutRequest.newBuilder()
        .setKey(resource.key(object))
        .setValue(resource.value(System.nanoTime(), random))
        .setLease(lease);
    return write(
        object,
        revisions.get(object),
        put.getKey(),
        RequestOp.newBuilder().setRequestPut(put).build());
  }

  /** Deletes an object if it exists, and creates it otherwise. */
  CompletableFuture<?> createOrDelete(int object, SplittableRandom random) {
    long known = revisions.get(object);
    if (known == 0) {
      return put(object, 0, random);
    }
    DeleteRangeRequest.Builder delete =
        DeleteRangeRequest.newBuilder().setKey(resource.key(object));
    return write(
        object,
        known,
        delete.getKey(),
        RequestOp.newBuilder().setRequestDeleteRange(delete).build());
  }

  private CompletableFuture<?> write(int object, long known, ByteString key, RequestOp change) {
    TxnRequest txn = TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.MOD)
            .setModRevision(known))
        .addSuccess(change)
        .addFailure(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
    return endpoints.call(KVGrpc.getTxnMethod(), txn).thenAccept(response -> {
      if (response.getSucceeded()) {
        writes.increment();
        revisions.set(object, change.hasRequestPut() ? response.getHeader().getRevision() : 0);
      } else {
        conflicts.increment();
        RangeResponse found = response.getResponses(0).getResponseRange();
        revisions.set(object, found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision());
      }
    });
  }

  /** Reads all objects in pages at one revision. Blocks. */
  Listing list() {
    ObjectCache objects = new ObjectCache(resource);
    RangeRequest.Builder request = RangeRequest.newBuilder()
        .setKey(resource.start())
        .setRangeEnd(resource.end())
        .setLimit(PAGE_KEYS);
    while (true) {
      RangeResponse page =
          endpoints.call(KVGrpc.getRangeMethod(), request.build()).join();
      page.getKvsList().forEach(objects::put);
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
      if (!page.getMore()) {
        return new Listing(request.getRevision(), objects);
      }
      ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
      request.setKey(last.concat(ByteString.copyFrom(new byte[1])));
    }
  }

  /** Returns the number of acknowledged changes. */
  long writes() {
    return writes.sum();
  }

  /** Returns the number of transactions whose condition did not hold. */
  long conflicts() {
    return conflicts.sum();
  }
}
