package io.quorate.raft.host;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;

/** Context for requests to the own node whose response is ignored. */
enum IgnoredResponseContext implements RpcContext {
  INSTANCE;

  @Override
  public void sendResponse(Object response) {}

  @Override
  public Connection getConnection() {
    throw new UnsupportedOperationException("not supported: all groups share one stream");
  }

  @Override
  public String getRemoteAddress() {
    return "self";
  }
}
