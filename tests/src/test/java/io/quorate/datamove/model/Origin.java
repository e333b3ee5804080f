package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.client.watch.WatchOptions;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.migrate.EtcdSource;
import io.quorate.datamove.migrate.MigrationLoop;
import io.quorate.datamove.model.Request.Found;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Read;
import io.quorate.datamove.model.Request.Step;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.model.Bytes;
import io.quorate.testing.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** How a cluster gets the keys that the clients start with. */
enum Origin {
  EMPTY {
    @Override
    List<KeyValue> fill(QuorateClient target, Path directory, Random random, Coverage coverage) {
      return List.of();
    }
  },

  RESTORE {
    @Override
    List<KeyValue> fill(QuorateClient target, Path directory, Random random, Coverage coverage) {
      List<KeyValue> keys;
      Path backup = directory.resolve("origin");
      try (EmbeddedCluster source = EmbeddedCluster.builder().stores(1).start()) {
        keys = write(new SdkDriver(source.client().blocking()), random);
        new BackupLoop(source.client(), backup, 1, 0, line -> {}).run();
      }
      RestoreLoop restore = new RestoreLoop(target, backup, 2, 0, false, line -> {});
      if (random.nextBoolean()) {
        besideWatch(target, restore::run);
      } else {
        restore.run();
      }
      coverage.reached(Coverage.Path.RESTORE);
      return keys;
    }
  },

  MIGRATION {
    @Override
    List<KeyValue> fill(QuorateClient target, Path directory, Random random, Coverage coverage)
        throws Exception {
      if (EtcdProcess.installed().isEmpty()) {
        return RESTORE.fill(target, directory, random, coverage);
      }
      try (EtcdProcess etcd =
              EtcdProcess.start(EtcdProcess.installed().get(), directory, FreePorts.take(2));
          EtcdChannel channel =
              new EtcdChannel(Endpoint.parseList(etcd.address()), TransportConfig.defaults())) {
        List<KeyValue> keys = write(new EtcdDriver(etcd.channel()), random);
        MigrationLoop.Settings settings =
            new MigrationLoop.Settings(true, 2, Duration.ofHours(1), Run.TIMEOUT);
        new MigrationLoop(
                new EtcdSource(new EtcdClient(channel, Optional.empty())),
                target,
                settings,
                line -> {})
            .run();
        coverage.reached(Coverage.Path.MIGRATION);
        return keys;
      }
    }
  };

  /** Returns the keys that the cluster must have now. */
  abstract List<KeyValue> fill(
      QuorateClient target, Path directory, Random random, Coverage coverage) throws Exception;

  /** Writes keys that share revisions, and returns them. */
  private static List<KeyValue> write(Driver source, Random random) {
    for (int i = 0; i < 4; i++) {
      List<Step> puts = random
          .ints(25, 0, Requests.KEYS)
          .distinct()
          .<Step>mapToObj(key -> new Put(Requests.key(key), Bytes.utf8("old"), 0, 0))
          .toList();
      source.send(new Request(Optional.empty(), puts, List.of()), Run.TIMEOUT);
    }
    return ((Found) source
            .send(Request.of(new Read(Requests.ALL, 0)), Run.TIMEOUT)
            .results()
            .get(0))
        .kvs();
  }

  /** A watch cannot deliver restored keys, so it must end. */
  private static void besideWatch(QuorateClient target, Runnable restore) {
    try (ChangeLog watch = new ChangeLog(target, WatchOptions.DEFAULT)) {
      Run.eventually("the watch starts").until(() -> watch.revision() > 0);
      restore.run();
      long after = target.blocking().put(Bytes.utf8("z"), Bytes.EMPTY).revision();
      Run.eventually("the watch continues or ends")
          .until(() -> watch.hasEnded() || watch.revision() >= after);
      assertThat(watch.hasEnded())
          .as("a watch that has missed restored keys has ended")
          .isTrue();
    }
  }
}
