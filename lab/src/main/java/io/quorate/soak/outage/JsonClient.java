package io.quorate.soak.outage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.soak.check.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A client of one store's JSON API over HTTP/1.1. It watches a key on one connection for the whole
 * run, and puts the key on another. The watch may end only with the message that the store stops,
 * as it does when its disk is full; it then starts again. While it runs, each acknowledged put must
 * arrive as an event. Thread-safe.
 */
final class JsonClient {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  /**
   * A silenced connection continues with TCP's next retransmission, which can take twice as long as
   * the silence.
   */
  private static final Duration EVENT_TIMEOUT = Duration.ofMinutes(2);

  private static final String RESULT = "{\"result\":";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String address;
  private final ByteString key;
  private final OutcomeCounts counts;

  // Guarded by this.
  private final NavigableSet<Long> awaited = new TreeSet<>();
  private final Set<Long> early = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private long lastEvent;
  private boolean watching;
  private boolean storeStopped;

  JsonClient(String address, OutcomeCounts counts) {
    this.address = address;
    this.key = ByteString.copyFromUtf8("0json/" + address);
    this.counts = counts;
  }

  /** Puts the key once. Starts the watch after an acknowledged put, unless it is running. */
  void step(int iteration) {
    try {
      PutRequest put = PutRequest.newBuilder()
          .setKey(key)
          .setValue(ByteString.copyFromUtf8("v" + iteration))
          .build();
      HttpResponse<String> response = http.send(
          post("/v3/kv/put", put).timeout(REQUEST_TIMEOUT).build(),
          HttpResponse.BodyHandlers.ofString());
      counts.add("json_puts_" + response.statusCode(), 1);
      if (response.statusCode() == 200) {
        acknowledged(
            parse(response.body(), PutResponse.newBuilder()).getHeader().getRevision());
      }
    } catch (HttpTimeoutException e) {
      counts.add("json_puts_timeout", 1);
    } catch (IOException e) {
      counts.add("json_puts_failed", 1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void acknowledged(long revision) {
    if (!early.remove(revision)) {
      awaited.add(revision);
    }
    if (!watching) {
      watching = true;
      // The history of the time in which the store was down may be compacted.
      awaited.headSet(revision).clear();
      DaemonThreads.unstarted(() -> watch(revision), "json-watch").start();
    }
  }

  private void watch(long start) {
    WatchRequest create = WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setStartRevision(start))
        .build();
    long startedAt = System.nanoTime();
    String cause = "the response was complete";
    try (Stream<String> lines = http.send(
            post("/v3/watch", create).build(), HttpResponse.BodyHandlers.ofLines())
        .body()) {
      lines.forEach(this::received);
    } catch (IOException | UncheckedIOException | InterruptedException e) {
      cause = e.toString();
    }
    ended(Duration.ofNanos(System.nanoTime() - startedAt), cause);
  }

  private synchronized void ended(Duration after, String cause) {
    if (storeStopped) {
      counts.add("json_watches_restarted", 1);
      storeStopped = false;
      watching = false;
    } else {
      violated("the watch ended after " + after.toSeconds() + " s: " + cause);
    }
  }

  private synchronized void received(String line) {
    if (!line.startsWith(RESULT)) {
      storeStopped = line.contains("etcdserver: server stopped");
      if (!storeStopped) {
        violated("the watch received " + line);
      }
      return;
    }
    WatchResponse.Builder response =
        parse(line.substring(RESULT.length(), line.length() - 1), WatchResponse.newBuilder());
    if (response.getCanceled()) {
      violated("the watch was cancelled: " + line);
    }
    response.getEventsList().forEach(event -> {
      long revision = event.getKv().getModRevision();
      if (revision <= lastEvent) {
        violated("the watch received revision " + revision + " after " + lastEvent);
      }
      lastEvent = revision;
      counts.add("json_events", 1);
      if (!awaited.remove(revision)) {
        early.add(revision);
      }
    });
    notifyAll();
  }

  private HttpRequest.Builder post(String path, Message body) throws IOException {
    return HttpRequest.newBuilder(URI.create("http://" + address + path))
        .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(body)));
  }

  private static <B extends Message.Builder> B parse(String json, B builder) {
    try {
      JsonFormat.parser().merge(json, builder);
      return builder;
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void violated(String what) {
    if (violations.size() < Invariant.REPORTED_MAX) {
      violations.add("JSON client of " + address + ": " + what);
    }
  }

  /**
   * Waits for the events of all acknowledged puts, and returns the violations. Call it after the
   * last step.
   */
  synchronized List<String> violations() {
    long deadline = System.nanoTime() + EVENT_TIMEOUT.toNanos();
    try {
      while (!awaited.isEmpty() && violations.isEmpty() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (lastEvent == 0) {
      violated("no event was received");
    } else if (!awaited.isEmpty()) {
      violated(awaited.size() + " acknowledged puts had no event, the first at revision "
          + awaited.first());
    }
    return List.copyOf(violations);
  }
}
