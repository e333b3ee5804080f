package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.Locale;
import java.util.Map;

/** One request of HTTP/1.1 whose response shows the borders of its chunks. Not thread-safe. */
public final class RawHttp implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Socket socket;
  private final InputStream in;
  private int status;
  private boolean chunked;
  private int length;

  private RawHttp(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new BufferedInputStream(socket.getInputStream());
  }

  /** Sends a request and reads the head of its response. */
  public static RawHttp send(
      String address, String method, String path, Map<String, String> headers, String body)
      throws IOException {
    URI server = URI.create("http://" + address);
    RawHttp http = new RawHttp(new Socket(server.getHost(), server.getPort()));
    try {
      StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + address);
      headers.forEach(
          (name, value) -> head.append("\r\n").append(name).append(": ").append(value));
      head.append("\r\nContent-Length: ").append(body.getBytes(UTF_8).length).append("\r\n\r\n");
      http.socket.setSoTimeout(TIMEOUT_MILLIS);
      http.socket.getOutputStream().write((head + body).getBytes(UTF_8));
      http.readHead();
      return http;
    } catch (IOException e) {
      http.close();
      throw e;
    }
  }

  private void readHead() throws IOException {
    status = Integer.parseInt(line().split(" ", -1)[1]);
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] header = line.toLowerCase(Locale.ROOT).split(": ", 2);
      chunked |= header[0].equals("transfer-encoding");
      length = header[0].equals("content-length") ? Integer.parseInt(header[1]) : length;
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("the connection ended after: " + line);
      }
      line.append((char) c);
    }
    return line.toString().stripTrailing();
  }

  public int status() {
    return status;
  }

  /** Returns the next chunk, or a body without chunks as a whole; empty at the end. */
  public String nextChunk() throws IOException {
    int size = chunked ? Integer.parseInt(line(), 16) : length;
    length = 0;
    String chunk = new String(in.readNBytes(size), UTF_8);
    if (chunked && !line().isEmpty()) {
      throw new IOException("a chunk is longer than its size");
    }
    chunked &= size > 0;
    return chunk;
  }

  /** Returns the rest of the body. */
  public String rest() throws IOException {
    StringBuilder rest = new StringBuilder();
    for (String chunk = nextChunk(); !chunk.isEmpty(); chunk = nextChunk()) {
      rest.append(chunk);
    }
    return rest.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
