package io.quorate.testing;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A WebSocket of the JDK with blocking methods for whole text messages. Used by one thread. */
public final class TextSocket implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;

  private final BlockingQueue<Optional<String>> received = new LinkedBlockingQueue<>();
  private final WebSocket socket;

  private TextSocket(WebSocket.Builder builder, URI uri) {
    socket = builder
        .buildAsync(uri, new Listener())
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Connects to a target, which consists of host, port and path. */
  public static TextSocket open(
      HttpClient client, String target, Map<String, String> headers, List<String> subprotocols) {
    WebSocket.Builder builder = client.newWebSocketBuilder();
    headers.forEach(builder::header);
    if (!subprotocols.isEmpty()) {
      builder.subprotocols(
          subprotocols.get(0), subprotocols.stream().skip(1).toArray(String[]::new));
    }
    return new TextSocket(builder, URI.create("ws://" + target));
  }

  /** Sends a message, unless the server has closed the connection. {@link #next} shows that. */
  public void send(String text) {
    socket.sendText(text, /* last= */ true).handle((sent, closed) -> text).join();
  }

  /** Returns the next message; empty if the server has closed the connection. */
  public Optional<String> next() {
    try {
      Optional<String> next = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (next == null) {
        throw new CompletionException(new TimeoutException("no message arrived"));
      }
      return next;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    socket.abort();
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder message = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
      message.append(part);
      if (last) {
        received.add(Optional.of(message.toString()));
        message.setLength(0);
      }
      from.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
      received.add(Optional.empty());
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
      received.add(Optional.empty());
    }
  }
}
