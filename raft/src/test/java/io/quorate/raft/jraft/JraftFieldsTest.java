package io.quorate.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.JRaftServiceLoader;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import io.quorate.raft.host.QuorateTimerFactory;
import io.quorate.raft.transport.QuorateRpcFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Fails with the name of the member if a jraft update changes a private member that this module
 * uses.
 */
class JraftFieldsTest {
  @Test
  void allMembersResolveAndThePoolsAreShutDown() {
    JraftPatches.apply();
    assertThat(JraftFields.pools()).hasSize(4).allMatch(ThreadPoolExecutor::isShutdown);
  }

  @Test
  void aMissingOrChangedMemberIsNamed() {
    assertThatThrownBy(() -> JraftFields.field(NodeImpl.class, "absent", String.class))
        .hasMessageContaining("NodeImpl.absent");
    assertThatThrownBy(() -> JraftFields.field(NodeImpl.class, "conf", String.class))
        .hasMessageContaining("NodeImpl.conf");
  }

  @Test
  void tasksOfJraftsPoolsRunOnHostThreads() throws Exception {
    JraftPatches.apply();
    var name = new CompletableFuture<String>();
    var task = RpcUtils.runInThread(() -> name.complete(Thread.currentThread().getName()));
    assertThat(task).isNotNull();
    assertThat(name.get(60, TimeUnit.SECONDS)).startsWith("raft-callback-");
  }

  @Test
  void ourServicesGoBeforeJraftsOwn() {
    assertThat(JRaftServiceLoader.load(RaftRpcFactory.class).first())
        .isInstanceOf(QuorateRpcFactory.class);
    assertThat(JRaftServiceLoader.load(RaftTimerFactory.class).first())
        .isInstanceOf(QuorateTimerFactory.class);
  }
}
