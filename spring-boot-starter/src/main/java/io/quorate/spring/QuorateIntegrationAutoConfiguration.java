package io.quorate.spring;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Locks for Spring Integration, and an election for the application's {@link Candidate} if it has
 * one.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(QuorateClient.class)
public class QuorateIntegrationAutoConfiguration {
  private @Nullable KvClient view;

  /**
   * The bean is chosen by name: an unrelated prefix view of the application must not move the keys
   * of its locks.
   */
  @Autowired(required = false)
  void setKvClient(@Qualifier("quorateKvClient") KvClient view) {
    this.view = view;
  }

  private KvClient viewOr(QuorateClient client) {
    return view == null ? client : view;
  }

  /** Sessions under which the application owns locks and leaderships. */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  SharedSession quorateSession(QuorateClient client, QuorateProperties properties) {
    return new SharedSession(client, properties.lock().ttl());
  }

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  public QuorateLockRegistry quorateLockRegistry(
      QuorateClient client, SharedSession session, QuorateProperties properties) {
    return new QuorateLockRegistry(viewOr(client), session, properties.lock().prefix() + "locks/");
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnSingleCandidate(Candidate.class)
  public QuorateLeaderInitiator quorateLeaderInitiator(
      QuorateClient client,
      SharedSession session,
      QuorateProperties properties,
      Candidate candidate,
      ApplicationEventPublisher events) {
    return new QuorateLeaderInitiator(
        viewOr(client),
        session,
        properties.lock().prefix() + "elections/",
        candidate,
        new DefaultLeaderEventPublisher(events));
  }
}
