package io.quorate.soak.network;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.HostPort;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The links between named processes on this machine. Each process opens its connections through its
 * own HTTP proxy, which tells their source; the port tells their destination. Connects only to the
 * loopback interface, and needs no privileges. Thread-safe.
 */
public final class FaultyNetwork implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int HEAD_BYTES_MAX = 4096;
  private static final int BACKLOG = 512;

  private final ThreadFactory threads = DaemonThreads.numbered("faulty-network");
  private final Map<Integer, String> owners = new ConcurrentHashMap<>();
  private final Map<String, InetSocketAddress> proxies = new ConcurrentHashMap<>();
  private final Map<List<String>, Link> links = new ConcurrentHashMap<>();
  private final Map<Integer, Predicate<String>> closedPorts = new ConcurrentHashMap<>();
  private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Records the ports on which a process listens. The links to other ports have no faults. */
  public void listen(String process, Collection<Integer> ports) {
    ports.forEach(port -> owners.put(port, process));
  }

  /** Returns the proxy for the connections that a process opens. */
  public InetSocketAddress proxyOf(String process) {
    return proxies.computeIfAbsent(process, name -> serve(name, OptionalInt.empty()));
  }

  /**
   * Returns the system properties that make gRPC in a JVM use the proxy of a process, also for the
   * loopback interface.
   */
  public Map<String, String> propertiesOf(String process) {
    InetSocketAddress proxy = proxyOf(process);
    return Map.of(
        "https.proxyHost", proxy.getAddress().getHostAddress(),
        "https.proxyPort", Integer.toString(proxy.getPort()),
        "http.nonProxyHosts", "");
  }

  /** Returns {@link #propertiesOf} as options of a JVM. */
  public String javaOptionsOf(String process) {
    return propertiesOf(process).entrySet().stream()
        .map(property -> "-D" + property.getKey() + "=" + property.getValue())
        .collect(Collectors.joining(" "));
  }

  /**
   * Returns an address whose connections go to the port as those of the process, for programs that
   * cannot use a proxy.
   */
  public InetSocketAddress forward(String process, int port) {
    return serve(process, OptionalInt.of(port));
  }

  /** Sets one direction, also for the open connections. */
  public void set(String from, String to, Link link) {
    links.put(List.of(from, to), link);
  }

  /**
   * Drops the packets of the callers' connections to a port, as a firewall does. The connections
   * that the port's owner opens continue.
   */
  public void closePort(int port, Predicate<String> callers) {
    closedPorts.put(port, callers);
  }

  /** Ends all faults. What a cut has held back arrives now. */
  public void heal() {
    links.clear();
    closedPorts.clear();
  }

  private InetSocketAddress serve(String process, OptionalInt fixedPort) {
    ServerSocket server;
    try {
      server = tracked(new ServerSocket(0, BACKLOG, LOOPBACK));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(() -> {
      try {
        while (!closed) {
          Socket caller = tracked(server.accept());
          start(() -> connect(process, caller, fixedPort));
        }
      } catch (IOException e) {
        if (!closed) {
          throw new UncheckedIOException(e);
        }
      }
    });
    return new InetSocketAddress(LOOPBACK, server.getLocalPort());
  }

  private void connect(String process, Socket caller, OptionalInt fixedPort) {
    Socket callee = tracked(new Socket(Proxy.NO_PROXY));
    try {
      int port = fixedPort.isPresent() ? fixedPort.getAsInt() : requestedPort(caller);
      // The owner of a free port is known only after it has started, and may have callers by then.
      Supplier<Link> forth = () -> isClosed(port, process)
          ? Link.CUT
          : links.getOrDefault(List.of(process, owners.getOrDefault(port, "")), Link.GOOD);
      Supplier<Link> back = () -> isClosed(port, process)
          ? Link.CUT
          : links.getOrDefault(List.of(owners.getOrDefault(port, ""), process), Link.GOOD);
      // TCP's handshake needs both directions.
      while ((forth.get().cut() || back.get().cut()) && !closed) {
        LockSupport.parkNanos(Pump.CUT_POLL_NANOS);
      }
      LockSupport.parkNanos(forth.get().delay().plus(back.get().delay()).toNanos());
      callee.connect(new InetSocketAddress(LOOPBACK, port));
      caller.setTcpNoDelay(true);
      callee.setTcpNoDelay(true);
      if (fixedPort.isEmpty()) {
        caller
            .getOutputStream()
            .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      }
      start(() -> pump(callee, caller, back));
      pump(caller, callee, forth);
    } catch (IOException refused) {
      release(caller);
      release(callee);
    }
  }

  private boolean isClosed(int port, String caller) {
    return closedPorts.getOrDefault(port, any -> false).test(caller);
  }

  /** The other pump then reads the end of its stream, and closes the other socket. */
  private void pump(Socket from, Socket to, Supplier<Link> link) {
    new Pump(from, to, link).run();
    release(to);
  }

  /** Reads a request {@code CONNECT host:port HTTP/1.1} with its headers. */
  private static int requestedPort(Socket caller) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = caller.getInputStream().read();
      if (next < 0 || head.length() == HEAD_BYTES_MAX) {
        throw new EOFException("incomplete request");
      }
      head.append((char) next);
    }
    String[] words = head.toString().split(" ", 3);
    try {
      if (words.length == 3 && words[0].equals("CONNECT")) {
        return HostPort.parse(words[1]).port();
      }
    } catch (IllegalArgumentException noAddress) {
      // Refused below.
    }
    throw new ProtocolException("expected CONNECT host:port");
  }

  private void start(Runnable work) {
    threads.newThread(work).start();
  }

  private <T extends Closeable> T tracked(T socket) {
    sockets.add(socket);
    if (closed) {
      release(socket);
    }
    return socket;
  }

  private void release(Closeable socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    sockets.forEach(this::release);
  }
}
