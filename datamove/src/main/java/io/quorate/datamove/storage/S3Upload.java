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

  private final S3Requests requests;
  private final S3Location location;
  private final String key;
  private final String path;
  private final byte[] part = new byte[PART_BYTES];
  private final List<CompletedPart> parts = new ArrayList<>();
  private int filled;
  private @Nullable String uploadId;

  S3Upload(S3Requests requests, S3Location location, String name) {
    this.requests = requests;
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
      upload = requests.send(
          "write " + path,
          client -> client
              .createMultipartUpload(
                  request -> request.bucket(location.bucket()).key(key))
              .uploadId());
      uploadId = upload;
    }
    String id = upload;
    int number = parts.size() + 1;
    String tag = requests.send(
        "write " + path,
        client -> client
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
    if (requests.send("write " + path, this::exists)) {
      throw new StorageException(
          "cannot write " + path + ": it already exists; another process writes to the same place");
    }
    if (uploadId == null) {
      requests.send(
          "write " + path,
          client -> client.putObject(
              request -> request.bucket(location.bucket()).key(key).contentMD5(md5()), body()));
      return;
    }
    sendPart();
    requests.send("write " + path, this::complete);
    uploadId = null;
  }

  private boolean complete(S3Client client) {
    try {
      client.completeMultipartUpload(request -> request
          .bucket(location.bucket())
          .key(key)
          .uploadId(uploadId)
          .multipartUpload(all -> all.parts(parts)));
    } catch (SdkException e) {
      // An earlier attempt may have succeeded although its response was lost.
      if (!exists(client)) {
        throw e;
      }
    }
    return true;
  }

  /** Uses GET, because the response to HEAD has no body that tells S3's 404 from a proxy's. */
  private boolean exists(S3Client client) {
    try {
      client.getObject(request -> request.bucket(location.bucket()).key(key)).abort();
      return true;
    } catch (SdkException e) {
      if (S3Errors.isMissing(e)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    String id = uploadId;
    uploadId = null;
    if (id != null) {
      requests.cleanUp("remove an unfinished upload of " + path, client -> abort(client, id));
    }
  }

  private boolean abort(S3Client client, String id) {
    try {
      client.abortMultipartUpload(
          request -> request.bucket(location.bucket()).key(key).uploadId(id));
      return true;
    } catch (SdkException e) {
      if (S3Errors.isUploadGone(e)) {
        return false;
      }
      throw e;
    }
  }
}
