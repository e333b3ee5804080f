package io.quorate.datamove.storage;

import io.quorate.client.changes.Outage;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Sends requests to one bucket, repeats them while its server is unavailable, and explains their
 * errors. Thread-safe. Blocks.
 */
final class S3Requests {
  private final S3Client client;
  private final String bucket;
  private final Consumer<String> lines;

  /** Until the first response, the address is more likely wrong than the server down. */
  private volatile boolean reached;

  /**
   * Creates the requests to a bucket.
   *
   * @param lines receives the reason of each retry
   */
  S3Requests(S3Client client, String bucket, Consumer<String> lines) {
    this.client = client;
    this.bucket = bucket;
    this.lines = lines;
  }

  /** Sends a request that may be repeated, and waits as long as a copy waits for its cluster. */
  <T> T send(String action, Function<S3Client, T> request) {
    return send(action, Outage.COPY_LIMIT, request);
  }

  /** Same as {@link #send}, but does not wait: the caller has failed already, or is stopping. */
  <T> T cleanUp(String action, Function<S3Client, T> request) {
    return send(action, Duration.ZERO, request);
  }

  private <T> T send(String action, Duration limit, Function<S3Client, T> request) {
    Outage outage = new Outage(limit);
    try {
      while (true) {
        try {
          T result = request.apply(client);
          reached = true;
          return result;
        } catch (AbortedException e) {
          throw interrupted(action, e);
        } catch (SdkException e) {
          if (e instanceof AwsServiceException) {
            reached = true;
          }
          StorageException failure = S3Errors.of(action, bucket, e);
          if (!reached
              || !S3Errors.isTemporary(e)
              || !outage.awaitRetry(
                  () -> lines.accept("waiting for the storage: " + failure.getMessage()))) {
            throw failure;
          }
        }
      }
    } catch (InterruptedException e) {
      throw interrupted(action, e);
    }
  }

  private static StorageException interrupted(String action, Exception cause) {
    // The owner of the thread must see it.
    Thread.currentThread().interrupt();
    return new StorageException("cannot " + action + ": interrupted", cause);
  }
}
