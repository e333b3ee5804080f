package io.quorate.bench.ycsb;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** YCSB binding of a client in bench/peers, which offers only keys and values. */
public final class PeerYcsb extends RecordBinding {
  private static final String TYPE = "peer.class";
  private static final String CLASS_PATH = "peer.path";

  /** Returns the binding that gives YCSB access to the client of a peer. */
  static YcsbBinding around(YcsbBinding client) {
    Map<String, String> properties = new HashMap<>(client.properties());
    properties.putAll(Map.of(TYPE, client.type(), CLASS_PATH, client.classPath()));
    return new YcsbBinding(
        PeerYcsb.class.getName(), YcsbBinding.ownClassPath(), client.options(), properties);
  }

  @Override
  AsyncStore open(Properties properties) throws IOException, ReflectiveOperationException {
    Map<String, String> all = new HashMap<>();
    properties.stringPropertyNames().forEach(name -> all.put(name, properties.getProperty(name)));
    return AsyncStore.of(new YcsbBinding(
        properties.getProperty(TYPE), properties.getProperty(CLASS_PATH), List.of(), all));
  }
}
