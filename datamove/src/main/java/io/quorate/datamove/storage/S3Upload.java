package io.quorate.datamove.storage;

import java.io.ByteArrayInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.BinaryUtils;

/** Uploads an object, in parts if it is large. Needs memory for one part. Not thread-safe. */
final class S3Upload implements FileStorage.NewFile {
  /**
   * S3 allows 10,000 parts, so that a file can have 80 GiB. The region of a backup is much smaller.
   */
  static final int PART_BYTES = 8 << 20;

  private final S3Client client;
  private final S3Location location;
  private final String key;
  private final String path;
  private final byte[] part = new byte[PART_BYTES];
  private final List<CompletedPart> parts = new ArrayList<>();
  private int filled;
  private @Nullable String uploadId;

  S3Upload(S3Client client, S3Location location, String name) {
    this.client = client;
    this.location = location;
    this.key = location.key(name);
    this.path = location + "/" + name;
  }

  @Override
  public void write(byte[] bytes) {
    for (int from = 0; from < bytes.length; ) {
      if (filled == PART_BYTES) {
        sendPart();
      }
      int copied = Math.min(bytes.length - from, PART_BYTES - filled);
      System.arraycopy(bytes, from, part, filled, copied);
      filled += copied;
      from += copied;
    }
  }

  private RequestBody body() {
    int length = filled;
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(part, 0, length), length, "application/octet-stream");
  }

  /** Buckets with object lock refuse an upload without a checksum. */
  private String md5() {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(part, 0, filled);
      return BinaryUtils.toBase64(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private void sendPart() {
    String upload = uploadId;
    if (upload == null) {
      upload = S3Storage.request(
          "write " + path,
          location,
          () -> client
              .createMultipartUpload(
                  request -> request.bucket(location.bucket()).key(key))
              .uploadId());
      uploadId = upload;
    }
    String id = upload;
    int number = parts.size() + 1;
    String tag = S3Storage.request(
        "write " + path,
        location,
        () -> client
            .uploadPart(
                request -> request
                    .bucket(location.bucket())
                    .key(key)
                    .uploadId(id)
                    .partNumber(number)
                    .contentMD5(md5())
                    .contentLength((long) filled),
                body())
            .eTag());
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    filled = 0;
  }

  @Override
  public void finish() {
    if (exists()) {
      throw new StorageException(
          "cannot write " + path + ": it already exists; another process writes to the same place");
    }
    if (uploadId == null) {
      S3Storage.request(
          "write " + path,
          location,
          () -> client.putObject(
              request -> request.bucket(location.bucket()).key(key).contentMD5(md5()), body()));
      return;
    }
    sendPart();
    String id = uploadId;
    try {
      client.completeMultipartUpload(request -> request
          .bucket(location.bucket())
          .key(key)
          .uploadId(id)
          .multipartUpload(all -> all.parts(parts)));
    } catch (SdkException e) {
      // The first attempt may have succeeded although its response was lost.
      if (!exists()) {
        throw S3Errors.of("write " + path, location, e);
      }
    }
    uploadId = null;
  }

  private boolean exists() {
    try {
      S3Storage.request(
          "write " + path,
          location,
          () -> client.headObject(request -> request.bucket(location.bucket()).key(key)));
      return true;
    } catch (StorageException.Missing e) {
      return false;
    }
  }

  @Override
  public void close() {
    String id = uploadId;
    uploadId = null;
    if (id != null) {
      abort(client, location, key, id);
    }
  }

  static void abort(S3Client client, S3Location location, String key, String uploadId) {
    try {
      S3Storage.request(
          "remove an unfinished upload of " + key,
          location,
          () -> client.abortMultipartUpload(
              request -> request.bucket(location.bucket()).key(key).uploadId(uploadId)));
    } catch (StorageException.Missing e) {
      // It was aborted before.
    }
  }
}
