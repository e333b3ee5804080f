package io.quorate.peers;

import java.util.Properties;

/**
 * What {@code --db} of {@code quorate bench load} and {@code quorate bench ycsb} names. These commands add the records and
 * the load, so that they are the same for all systems.
 */
public abstract class Peer {
  private Properties properties = new Properties();

  public void setProperties(Properties given) {
    properties = given;
  }

  Properties getProperties() {
    return properties;
  }

  /** Connects to the servers that the properties name. */
  public abstract KeyValueClient connect();
}
