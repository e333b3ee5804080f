package io.quorate.cli.option;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.model.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** Finds the cluster of a command that names none. Blocks on connections to loopback. */
public final class LocalAddress {
  /** The default client address of {@code dev}, of a server and of a store. */
  public static final String SERVER = "127.0.0.1:2379";

  /** The help of {@code --pd}. */
  public static final String DESCRIPTION =
      "Addresses of servers, stores or placement drivers; one is enough. Default: QUORATE_PD, else "
          + SERVER + " or a placement driver on " + ConnectionOptions.DEFAULT_PD + ".";

  /** What to do if no cluster runs on this machine. */
  public static final String ADVICE =
      "start one with 'quorate dev', or name another with --pd or QUORATE_PD";

  private static final int TIMEOUT_MILLIS = 500;
  private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final String HTTP1 = "HTTP/1";

  private LocalAddress() {}

  /**
   * Returns a value for {@code --pd}.
   *
   * @throws CommandFailedException if nothing listens on the default addresses
   */
  public static String find() {
    return find(ConnectionOptions.DEFAULT_PD, SERVER);
  }

  /**
   * A client takes the first response of all its addresses, so the server is left out beside a
   * running PD: it may belong to another cluster. The PD always stays, since it may be restarting.
   */
  static String find(String pd, String server) {
    if (listens(pd)) {
      return listens(server) && servesOnlyHttp1(pd) ? server : pd;
    }
    if (listens(server)) {
      return pd + "," + server;
    }
    throw new CommandFailedException(
        new Failure("no cluster runs on " + server + ": " + ADVICE, ExitCode.UNAVAILABLE));
  }

  /** etcd's usual port for metrics is the default port of PD. */
  private static boolean servesOnlyHttp1(String address) {
    HostPort parsed = HostPort.parse(address);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(parsed.host(), parsed.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(HTTP2_PREFACE.getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(HTTP1.length()), US_ASCII).equals(HTTP1);
    } catch (IOException e) {
      return false; // A PD with TLS closes the connection.
    }
  }

  private static boolean listens(String address) {
    HostPort parsed = HostPort.parse(address);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(parsed.host(), parsed.port()), TIMEOUT_MILLIS);
      return true;
    } catch (SocketTimeoutException e) {
      return true; // A busy process may have a full backlog.
    } catch (IOException e) {
      return false;
    }
  }
}
