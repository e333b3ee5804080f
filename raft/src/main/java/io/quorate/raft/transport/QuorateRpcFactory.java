package io.quorate.raft.transport;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import io.quorate.api.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Replaces jraft's Bolt transport. jraft finds this class with its service loader, once per
 * process. Stateless: a client gets its host from the options of its group.
 *
 * @hidden
 */
@Internal
@SPI(name = "quorate", priority = 100)
public final class QuorateRpcFactory implements RaftRpcFactory {
  @Override
  public void registerProtobufSerializer(String className, Object... args) {
    // MessageTypes defines the supported messages.
  }

  @Override
  public @Nullable ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
    return null;
  }

  @Override
  public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
    return new GroupRpcClient();
  }

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
    throw new UnsupportedOperationException(
        "groups are served by the host's transport, not by a jraft server at " + endpoint);
  }
}
