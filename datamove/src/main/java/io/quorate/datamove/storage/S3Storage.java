package io.quorate.datamove.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** A prefix of a bucket. Its objects are complete or absent. */
final class S3Storage implements FileStorage {
  private static final String FOLDER_END = "/";

  private final S3Client client;
  private final S3Location location;

  S3Storage(S3Client client, S3Location location) {
    this.client = client;
    this.location = location;
  }

  /** Runs a request and explains its errors. */
  private <T> T request(String action, Supplier<T> request) {
    return request(action, location, request);
  }

  static <T> T request(String action, S3Location at, Supplier<T> request) {
    try {
      return request.get();
    } catch (SdkException e) {
      if (e instanceof AbortedException) {
        // The thread was interrupted: its owner must see it.
        Thread.currentThread().interrupt();
      }
      throw S3Errors.of(action, at, e);
    }
  }

  @Override
  public List<Entry> list() {
    List<Entry> entries = new ArrayList<>();
    int prefix = location.prefix().length();
    return request("list " + this, () -> {
      for (ListObjectsV2Response page : client.listObjectsV2Paginator(request ->
          request.bucket(location.bucket()).prefix(location.prefix()).delimiter(FOLDER_END))) {
        page.commonPrefixes()
            .forEach(folder -> entries.add(new Entry(
                folder.prefix().substring(prefix, folder.prefix().length() - FOLDER_END.length()),
                true,
                0)));
        for (S3Object object : page.contents()) {
          // Some tools create an empty object with the name of the folder itself.
          if (object.key().length() > prefix) {
            entries.add(new Entry(object.key().substring(prefix), false, object.size()));
          }
        }
      }
      return entries;
    });
  }

  @Override
  public FileStorage folder(String name) {
    return new S3Storage(client, location.folder(name));
  }

  @Override
  public InputStream read(String name) {
    return new S3Input(client, location, name);
  }

  @Override
  public NewFile create(String name) {
    return new S3Upload(client, location, name);
  }

  @Override
  public void put(String name, byte[] content) {
    request(
        "write " + path(name),
        () -> client.putObject(
            request -> request
                .bucket(location.bucket())
                .key(location.key(name))
                .contentMD5(Md5Utils.md5AsBase64(content)),
            RequestBody.fromBytes(content)));
  }

  private String path(String name) {
    return location + FOLDER_END + name;
  }

  @Override
  public void delete(String name) {
    deleteObject(location.key(name));
  }

  @Override
  public void deleteAll() {
    List<String> keys = request(
        "list " + this,
        () -> client
            .listObjectsV2Paginator(
                request -> request.bucket(location.bucket()).prefix(location.prefix()))
            .contents()
            .stream()
            .map(S3Object::key)
            .sorted(Comparator.reverseOrder())
            .toList());
    keys.forEach(this::deleteObject);
  }

  private void deleteObject(String key) {
    // One by one: not every server can delete several at once.
    request(
        "delete s3://" + location.bucket() + FOLDER_END + key,
        () -> client.deleteObject(request -> request.bucket(location.bucket()).key(key)));
  }

  @Override
  public void sync() {
    // An object is durable when its upload returns.
  }

  @Override
  public void removeUnfinished() {
    List<MultipartUpload> uploads = request(
        "list unfinished uploads to " + this,
        () -> client
            .listMultipartUploadsPaginator(
                request -> request.bucket(location.bucket()).prefix(location.prefix()))
            .uploads()
            .stream()
            .toList());
    for (MultipartUpload upload : uploads) {
      S3Upload.abort(client, location, upload.key(), upload.uploadId());
    }
  }

  @Override
  public WriterLock lock(String name) {
    String token = UUID.randomUUID().toString();
    put(name, token.getBytes(StandardCharsets.UTF_8));
    return new WriterLock() {
      @Override
      public void check() {
        if (!isMine()) {
          throw new LockLostException(
              "another process has taken over the archive " + S3Storage.this + ": this one stops");
        }
      }

      private boolean isMine() {
        try (InputStream in = read(name)) {
          return new String(in.readAllBytes(), StandardCharsets.UTF_8).equals(token);
        } catch (StorageException.Missing e) {
          return false;
        } catch (IOException e) {
          throw new StorageException("cannot read " + path(name) + ": " + e.getMessage(), e);
        }
      }

      @Override
      public void close() {
        if (isMine()) {
          deleteObject(location.key(name));
        }
      }
    };
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
