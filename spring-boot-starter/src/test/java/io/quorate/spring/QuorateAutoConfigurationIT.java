package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.recipe.Election;
import io.quorate.client.typed.PrefixClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.locks.LockRegistry;

/** Applications that have the starter on their class path, and a cluster. */
@WithQuorate
class QuorateAutoConfigurationIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ApplicationContextRunner application;

  QuorateAutoConfigurationIT(EmbeddedCluster cluster) {
    application = new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(
            QuorateAutoConfiguration.class,
            QuorateHealthAutoConfiguration.class,
            QuorateIntegrationAutoConfiguration.class))
        .withPropertyValues("quorate.placement=" + cluster.pdAddresses(), "quorate.lock.ttl=5s");
  }

  @Configuration
  static class Metrics {
    @Bean
    MeterRegistry meters() {
      return new SimpleMeterRegistry();
    }
  }

  @Configuration
  static class Role {
    @Bean
    Candidate candidate() {
      return new DefaultCandidate("node", "reports");
    }
  }

  @Test
  void applicationHasAClientThatIsCountedAndHealthy() {
    application.withUserConfiguration(Metrics.class).run(context -> {
      QuorateClient client = context.getBean(QuorateClient.class);
      client.blocking().put(Bytes.utf8("greeting"), Bytes.utf8("hello"));
      assertThat(context
              .getBean(MeterRegistry.class)
              .find("quorate.client.requests")
              .meters())
          .isNotEmpty();
      assertThat(context.getBean(HealthIndicator.class).health())
          .satisfies(health -> assertThat(health.getStatus()).isEqualTo(Status.UP));
    });
  }

  @Test
  void placementMayBeAList(EmbeddedCluster cluster) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
        .withPropertyValues(
            "quorate.placement[0]=" + cluster.pdAddress(1),
            "quorate.placement[1]=localhost" + cluster.pdAddress(1).replaceFirst(".*:", ":"))
        .run(context -> {
          QuorateClient client = context.getBean(QuorateClient.class);
          assertThat(client.config().placement()).hasSize(2);
          assertThat(client.blocking().get(Bytes.utf8("missing"))).isEmpty();
        });
  }

  @Test
  void theClientMayBeThatOfANamespace(QuorateClient operator) {
    Bytes key = Bytes.utf8("in shop");
    operator.namespaces().create("shop").join();
    application
        .withPropertyValues("quorate.namespace=shop")
        .run(context -> context.getBean(QuorateClient.class).blocking().put(key, key));
    assertThat(operator.namespace("shop").blocking().get(key)).isPresent();
    assertThat(operator.blocking().get(key)).isEmpty();
  }

  @Test
  void nothingIsMadeWithoutAnAddress() {
    application
        .withPropertyValues("quorate.placement=false")
        .run(context -> assertThat(context).doesNotHaveBean(QuorateClient.class));
  }

  @Test
  void lockIsOwnedByOneThreadOfAllApplicationsAndReentrant() {
    application.run(one -> application.run(other -> {
      QuorateLock first = one.getBean(QuorateLockRegistry.class).obtain("report");
      QuorateLock second = other.getBean(QuorateLockRegistry.class).obtain("report");
      assertThat(first.tryLock(30, TimeUnit.SECONDS)).isTrue();
      assertThat(first.tryLock()).as("reentrant").isTrue();
      long token = first.fencingToken();
      assertThat(
              CompletableFuture.supplyAsync(first::tryLock, Thread.ofPlatform().daemon()::start)
                  .join())
          .isFalse();
      assertThat(second.tryLock()).isFalse();
      assertThat(second.tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
      first.unlock();
      assertThat(second.tryLock()).as("still owned").isFalse();
      first.unlock();
      assertThat(second.tryLock(30, TimeUnit.SECONDS)).isTrue();
      assertThat(second.fencingToken()).isGreaterThan(token);
      assertThatThrownBy(first::unlock).isInstanceOf(IllegalMonitorStateException.class);
      second.unlock();
      assertThat(one.getBean(LockRegistry.class).obtain("report")).isSameAs(first);
    }));
  }

  @Configuration
  static class Tenant {
    @Bean
    KvClient quorateKvClient(QuorateClient client) {
      return PrefixClient.of(client, Bytes.utf8("tenant/"));
    }
  }

  @Test
  void locksUseTheApplicationsView() {
    application.withUserConfiguration(Tenant.class).run(context -> {
      QuorateLock lock = context.getBean(QuorateLockRegistry.class).obtain("report");
      assertThat(lock.tryLock(30, TimeUnit.SECONDS)).isTrue();
      assertThat(context
              .getBean(QuorateClient.class)
              .blocking()
              .count(KeyRange.prefix(Bytes.utf8("tenant/spring/locks/report/"))))
          .isEqualTo(1);
      lock.unlock();
    });
  }

  @Test
  void oneApplicationLeadsAndTheNextOneFollowsWhenItStops() {
    application.withUserConfiguration(Role.class).run(one -> {
      Context first = one.getBean(QuorateLeaderInitiator.class).getContext();
      await().atMost(TIMEOUT).until(first::isLeader);
      application.withUserConfiguration(Role.class).run(other -> {
        Context second = other.getBean(QuorateLeaderInitiator.class).getContext();
        assertThat(second.isLeader()).isFalse();
        one.getBean(QuorateLeaderInitiator.class).stop();
        await().atMost(TIMEOUT).until(second::isLeader);
        assertThat(first.isLeader()).isFalse();
      });
    });
  }

  @Test
  void freeLockIsTakenWithoutWaitingAndALostOneIsNotReentered() {
    application
        .withPropertyValues("quorate.attempt-timeout=10s", "quorate.request-timeout=30s")
        .run(context -> {
          QuorateLock lock = context.getBean(QuorateLockRegistry.class).obtain("lost");
          assertThat(lock.tryLock(0, TimeUnit.SECONDS)).isTrue();
          context.getBean(SharedSession.class).close();
          assertThat(lock.tryLock()).isFalse();
          assertThat(lock.tryLock(1, TimeUnit.HOURS)).isFalse();
          assertThatThrownBy(lock::lock).isInstanceOf(ConcurrentModificationException.class);
          assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
          assertThat(lock.tryLock()).as("under a new session").isTrue();
          lock.unlock();
        });
  }

  @Test
  @Timeout(60)
  void timedLockDoesNotWaitForTheRequestTimeoutOfAMissingCluster() {
    application
        .withPropertyValues(
            "quorate.placement=127.0.0.1:" + unusedPort(), "quorate.request-timeout=5s")
        .run(context -> {
          QuorateLock lock = context.getBean(QuorateLockRegistry.class).obtain("down");
          assertThat(lock.tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
          assertThat(context.getBean(SharedSession.class).current())
              .as("the request for a session")
              .isNotDone();
        });
  }

  private static int unusedPort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void blockingLeaderIsInterruptedAndFailedCallbacksDoNotEndTheElection() {
    BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    AtomicInteger grants = new AtomicInteger();
    Candidate candidate = new DefaultCandidate("node", "failing") {
      @Override
      public void onGranted(Context leadership) {
        int grant = grants.incrementAndGet();
        calls.add("granted");
        if (grant == 1) {
          throw new IllegalStateException("onGranted");
        } else if (grant == 2) {
          assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
          calls.add("interrupted");
        }
      }

      @Override
      public void onRevoked(Context leadership) {
        calls.add("revoked");
        throw new IllegalStateException("onRevoked");
      }
    };
    ApplicationListener<ApplicationEvent> listener = event -> {
      if (event instanceof OnGrantedEvent) {
        throw new IllegalStateException("listener");
      }
    };
    application
        .withBean(Candidate.class, () -> candidate)
        .withInitializer(context -> context.addApplicationListener(listener))
        .run(context -> {
          await().atMost(TIMEOUT).until(() -> calls.size() == 3);
          context.getBean(SharedSession.class).close();
          await().atMost(TIMEOUT).until(() -> calls.size() == 6);
          assertThat(calls)
              .containsExactly(
                  "granted", "revoked", "granted", "interrupted", "revoked", "granted");
          QuorateLeaderInitiator initiator = context.getBean(QuorateLeaderInitiator.class);
          assertThat(initiator.getContext().isLeader()).isTrue();
          initiator.stop();
          Election election = new Election(
              context.getBean(QuorateClient.class), Bytes.utf8("spring/elections/failing"));
          assertThat(election.leader().join()).isEmpty();
        });
  }

  @Test
  void tlsFilesEnableTlsUnlessItIsDisabled() {
    // The incomplete identity shows whether the files are used.
    ApplicationContextRunner withFile =
        application.withPropertyValues("quorate.tls.certificate=client.crt");
    withFile.run(
        context -> assertThat(context).getFailure().hasStackTraceContaining("set both or none"));
    withFile
        .withPropertyValues("quorate.tls.enabled=false")
        .run(context -> assertThat(context).hasNotFailed());
  }
}
