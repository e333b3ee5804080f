package io.quorate.region.serve;

import com.google.protobuf.ByteString;
import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.BatchCounter;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.GetRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.ReplicaId;
import io.quorate.region.command.Outcome;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.lease.SharedLeaseContext;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.TestStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.rocksdb.WriteBatch;

/**
 * One region with this replica as leader. Everything runs on the test's thread, and its log does
 * nothing by itself.
 */
final class LoneRegion implements AutoCloseable {
  final HeldBackLog log;
  final RegionHost host;
  final HeldBackOracle oracle = new HeldBackOracle();
  final SharedLeaseContext leases = new SharedLeaseContext(LeaseConfig.defaults(), 0);
  final List<Response> responses = new ArrayList<>();
  /** Current time of the region's clock. */
  long nanos;
  /** Tasks that the region has scheduled with a delay. */
  final List<Runnable> alarms = new ArrayList<>();

  /** Runs the later slices of long range reads. */
  Executor scans = Runnable::run;

  final WriteThrottle throttle = new WriteThrottle();

  private final TestStore disk;

  LoneRegion(Path directory) {
    disk = new TestStore(directory, SharedStoreConfig.defaults());
    RegionStateMachine machine = new RegionStateMachine(
        disk.create(1, KeyRange.ALL), new RegionStateMachine.Parts(new Unstarted(), Runnable::run));
    log = new HeldBackLog(new ReplicaId(1, 1), machine);
    host = RegionHost.start(around(), machine, log);
    log.lead();
  }

  void get(String key) {
    handle(request(key).setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
  }

  void put(String key) {
    handle(request(key).setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
  }

  void delete(String key) {
    KeyRange range = KeyRange.single(Bytes.utf8(key));
    handle(
        request(key).setDeleteRange(DeleteRangeRequest.newBuilder().setRange(Wire.range(range))));
  }

  void range(RangeRequest.Builder range) {
    handle(request("").setRange(range.setRange(Wire.range(KeyRange.ALL))));
  }

  Request.Builder request(String key) {
    return Request.newBuilder()
        .setRequestId(key.length())
        .setRegionId(1)
        .setEpoch(Wire.epoch(host.descriptor().epoch()))
        .setTimeoutMs(60_000);
  }

  void handle(Request.Builder request) {
    host.handle(new RegionRequest(request.build(), "", 0, 1), responses::add);
  }

  private StoreServices around() {
    return new StoreServices(
        RegionHostConfig.defaults(),
        MoveLimits.defaults(),
        oracle,
        Runnable::run,
        Runnable::run,
        task -> scans.execute(task),
        () -> nanos,
        (delay, task) -> alarms.add(task),
        new RegionListener() {
          @Override
          public void onChanged(RegionHost region) {}

          @Override
          public void onFailed(RegionHost region, String reason) {
            throw new AssertionError(reason);
          }
        },
        leases,
        SimRegions.withoutOtherStores(oracle),
        new SpaceGate(),
        new BatchCounter(),
        throttle,
        new BackgroundBudget(),
        new ActiveRegions());
  }

  @Override
  public void close() {
    disk.close();
  }

  /** Accepts the new regions of splits without starting them. */
  private static final class Unstarted implements SplitListener, SplitGroupSeeder {
    @Override
    public SplitGroupSeeder seeds() {
      return this;
    }

    @Override
    public void born(Outcome.Split split, List<RegionStore> children, boolean campaign) {}

    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {}
  }
}
