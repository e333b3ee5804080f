package io.quorate.cli.option;

import io.quorate.model.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Finds the cluster of a command that names none. Blocks on connections to loopback. */
public final class LocalAddress {
  /** The default client address of {@code server run}, whose placement driver has no own port. */
  public static final String SERVER = "127.0.0.1:2379";

  private static final int TIMEOUT_MILLIS = 500;

  private LocalAddress() {}

  /** Returns a value for {@code --pd}. */
  public static String find() {
    return find(ConnectionOptions.DEFAULT_PD, SERVER);
  }

  /**
   * A client takes the first response of all its addresses, so the server is left out beside a
   * running PD: it may belong to another cluster. The PD always stays, since it may be restarting.
   */
  static String find(String pd, String server) {
    return listens(pd) || !listens(server) ? pd : pd + "," + server;
  }

  private static boolean listens(String address) {
    HostPort parsed = HostPort.parse(address);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(parsed.host(), parsed.port()), TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
