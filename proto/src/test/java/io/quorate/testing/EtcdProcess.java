package io.quorate.testing;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Real etcd server with one member on local ports, from the package {@code etcd-server}. Owned by
 * one test.
 */
public final class EtcdProcess implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final Process process;
  private final ManagedChannel channel;
  private final String address;

  private EtcdProcess(Process process, ManagedChannel channel, String address) {
    this.process = process;
    this.channel = channel;
    this.address = address;
  }

  /** Returns the path of the program, or empty if it is not installed. */
  public static Optional<Path> installed() {
    String path = System.getenv("PATH");
    return path == null
        ? Optional.empty()
        : Stream.of(path.split(File.pathSeparator, -1))
            .map(directory -> Path.of(directory, "etcd"))
            .filter(Files::isExecutable)
            .findFirst();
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
      var unused = KVGrpc.newBlockingStub(channel)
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
