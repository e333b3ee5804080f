package io.quorate.testing;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Real etcd server with one member on local ports. Owned by one test. */
public final class EtcdProcess implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final Optional<Path> PROGRAM = select();

  private final Process process;
  private final ManagedChannel channel;
  private final String address;

  private EtcdProcess(Process process, ManagedChannel channel, String address) {
    this.process = process;
    this.channel = channel;
    this.address = address;
  }

  /**
   * Returns the program that {@code build/etcd path} selects, or empty if there is none. That is
   * the reference version after {@code build/etcd fetch}, and otherwise the installed etcd. In that
   * case the script says so on standard error.
   */
  public static Optional<Path> installed() {
    return PROGRAM;
  }

  private static Optional<Path> select() {
    String directory = output(Path.of("..", "build", "etcd").toString(), "path");
    return directory.isEmpty() ? Optional.empty() : Optional.of(Path.of(directory, "etcd"));
  }

  /** Returns the version of a program, such as {@code 3.5.30}. */
  public static String version(Path program) {
    String line = output(program.toString(), "--version").lines().findFirst().orElseThrow();
    return line.substring(line.lastIndexOf(' ') + 1);
  }

  private static String output(String... command) {
    try {
      Process process = new ProcessBuilder(command).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.getErrorStream().transferTo(System.err);
      return output.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts the server and waits until it responds.
   *
   * @param ports two free ports, for clients and for members
   */
  public static EtcdProcess start(
      Path program, Path directory, List<Integer> ports, String... options) throws IOException {
    String address = HOST + ":" + ports.get(0);
    String clients = "http://" + address;
    String peers = "http://" + HOST + ":" + ports.get(1);
    List<String> command = new ArrayList<>(List.of(
        program.toString(),
        "--data-dir=" + directory.resolve("etcd"),
        "--listen-client-urls=" + clients,
        "--advertise-client-urls=" + clients,
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers,
        "--initial-cluster=default=" + peers));
    command.addAll(List.of(options));
    Process process = new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("etcd.log").toFile())
        .start();
    ManagedChannel channel =
        Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
    EtcdProcess etcd = new EtcdProcess(process, channel, address);
    try {
      var _ = KVGrpc.newBlockingStub(channel)
          .withWaitForReady()
          .withDeadlineAfter(60, TimeUnit.SECONDS)
          .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")).build());
    } catch (RuntimeException e) {
      etcd.close();
      throw new IllegalStateException(
          "etcd does not start: "
              + Files.readString(directory.resolve("etcd.log"), StandardCharsets.UTF_8),
          e);
    }
    return etcd;
  }

  public ManagedChannel channel() {
    return channel;
  }

  /** Returns the host:port for clients. */
  public String address() {
    return address;
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.destroyForcibly().onExit().join();
  }
}
