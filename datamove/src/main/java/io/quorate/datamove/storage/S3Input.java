package io.quorate.datamove.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads an object. Continues after a lost connection, which a server also closes when the reader is
 * slow. Not thread-safe.
 */
final class S3Input extends InputStream {
  private final S3Requests requests;
  private final S3Location location;
  private final String name;
  private final String action;
  private final String version;
  private final long length;
  private @Nullable ResponseInputStream<GetObjectResponse> connection;
  private long at;

  /** Opens an object. Throws {@link StorageException.Missing} if it does not exist. */
  S3Input(S3Requests requests, S3Location location, String name) {
    this.requests = requests;
    this.location = location;
    this.name = name;
    this.action = "read " + location + "/" + name;
    ResponseInputStream<GetObjectResponse> first =
        requests.send(action, client -> open(client, GetObjectRequest.builder()));
    this.connection = first;
    this.version = first.response().eTag();
    this.length = first.response().contentLength();
  }

  private ResponseInputStream<GetObjectResponse> open(
      S3Client client, GetObjectRequest.Builder request) {
    return client.getObject(
        request.bucket(location.bucket()).key(location.key(name)).build());
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int from, int bytes) throws IOException {
    if (at == length) {
      return -1;
    }
    return requests.send(action, client -> {
      try {
        return readOnce(client, into, from, bytes);
      } catch (IOException e) {
        disconnect();
        throw SdkClientException.create("the connection was lost", e);
      }
    });
  }

  private int readOnce(S3Client client, byte[] into, int from, int bytes) throws IOException {
    ResponseInputStream<GetObjectResponse> open = connection;
    if (open == null) {
      open = open(client, GetObjectRequest.builder().range("bytes=" + at + "-").ifMatch(version));
      connection = open;
    }
    int read = open.read(into, from, bytes);
    if (read < 0) {
      throw new EOFException("the response ended after " + at + " of " + length + " bytes");
    }
    at += read;
    return read;
  }

  private void disconnect() {
    ResponseInputStream<GetObjectResponse> open = connection;
    connection = null;
    if (open != null) {
      // Closing would read the rest.
      open.abort();
    }
  }

  @Override
  public void close() throws IOException {
    ResponseInputStream<GetObjectResponse> open = connection;
    if (open != null && at == length) {
      connection = null;
      open.close();
    }
    disconnect();
  }
}
