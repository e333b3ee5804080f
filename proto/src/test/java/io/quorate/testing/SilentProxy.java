package io.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Forwards TCP connections on the loopback interface until {@link #silence} is called. Then it
 * drops all bytes of the existing connections in both directions and keeps their sockets open. A
 * network that loses packets without a reset behaves in the same way. Thread-safe.
 */
public final class SilentProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final IntSupplier target;
  private final ServerSocket server;
  private final Map<Pair, Boolean> pairs = new ConcurrentHashMap<>();
  private final AtomicInteger accepted = new AtomicInteger();
  private volatile boolean silencesNew;

  /** A connection and its forwarded counterpart. */
  private static final class Pair {
    private final Socket client;
    private final Socket server;
    private volatile boolean silent;

    Pair(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void close() {
      try (client;
          server) {
        silent = true;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Forwards a free port to this port of the loopback interface. */
  public SilentProxy(int port) {
    this(() -> port);
  }

  /**
   * Forwards a free port.
   *
   * @param target returns the port of the loopback interface for each new connection
   */
  public SilentProxy(IntSupplier target) {
    this.target = target;
    try {
      server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start("accept", this::accept);
  }

  public int port() {
    return server.getLocalPort();
  }

  public String address() {
    return "127.0.0.1:" + port();
  }

  /** Returns the number of accepted connections. */
  public int accepted() {
    return accepted.get();
  }

  /** Drops all further bytes of the existing connections. New connections are forwarded. */
  public void silence() {
    pairs.keySet().forEach(pair -> pair.silent = true);
  }

  /** Also drops the bytes of new connections, until {@link #heal}. */
  public void silenceAll() {
    silenceNew();
    silence();
  }

  /** Drops the bytes of new connections alone, until {@link #heal}. */
  public void silenceNew() {
    silencesNew = true;
  }

  /** Forwards new connections again; the silent ones stay silent. */
  public void heal() {
    silencesNew = false;
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket from = server.accept();
        accepted.incrementAndGet();
        Socket to = new Socket(InetAddress.getLoopbackAddress(), target.getAsInt());
        from.setTcpNoDelay(true);
        to.setTcpNoDelay(true);
        Pair pair = new Pair(from, to);
        pairs.put(pair, true);
        pair.silent = silencesNew;
        start("up", () -> forward(pair, from, to));
        start("down", () -> forward(pair, to, from));
      } catch (IOException closedOrRefused) {
        // The loop ends when the server socket is closed. A refused connection is visible to the
        // client.
      }
    }
  }

  private void forward(Pair pair, Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int read = from.getInputStream().read(buffer);
          read >= 0;
          read = from.getInputStream().read(buffer)) {
        if (!pair.silent) {
          to.getOutputStream().write(buffer, 0, read);
        }
      }
    } catch (SocketException closed) {
      // Treated like the end of the stream.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // A silent connection must not report its end either.
    if (!pair.silent) {
      pairs.remove(pair);
      pair.close();
    }
  }

  private static void start(String name, Runnable work) {
    Thread thread = new Thread(work, "silent-proxy-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pairs.keySet().forEach(Pair::close);
  }
}
