package io.quorate.datamove.storage;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** A prefix of a bucket. Its objects are complete or absent. */
final class S3Storage implements FileStorage {
  private static final String FOLDER_END = "/";

  private final S3Requests requests;
  private final S3Location location;

  S3Storage(S3Requests requests, S3Location location) {
    this.requests = requests;
    this.location = location;
  }

  @Override
  public List<Entry> list() {
    int prefix = location.prefix().length();
    return requests.send("list " + this, client -> {
      List<Entry> entries = new ArrayList<>();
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
    return new S3Storage(requests, location.folder(name));
  }

  @Override
  public InputStream read(String name) {
    return new S3Input(requests, location, name);
  }

  @Override
  public NewFile create(String name) {
    return new S3Upload(requests, location, name);
  }

  @Override
  public void put(String name, byte[] content) {
    requests.send(
        "write " + path(name),
        client -> client.putObject(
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
    List<String> keys = requests.send(
        "list " + this,
        client -> client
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
    requests.send(
        "delete s3://" + location.bucket() + FOLDER_END + key, client -> delete(client, key));
  }

  private boolean delete(S3Client client, String key) {
    try {
      client.deleteObject(request -> request.bucket(location.bucket()).key(key));
      return true;
    } catch (SdkException e) {
      if (S3Errors.isMissing(e)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void sync() {
    // An object is durable when its upload returns.
  }

  @Override
  public WriterLock lock(String name) {
    String token = UUID.randomUUID().toString();
    put(name, token.getBytes(StandardCharsets.UTF_8));
    return new WriterLock() {
      @Override
      public void check() {
        if (!requests.send("read " + path(name), this::isMine)) {
          throw new LockLostException(
              "another process has taken over the archive " + S3Storage.this + ": this one stops");
        }
      }

      private boolean isMine(S3Client client) {
        try {
          return client
              .getObjectAsBytes(
                  request -> request.bucket(location.bucket()).key(location.key(name)))
              .asString(StandardCharsets.ISO_8859_1)
              .equals(token);
        } catch (SdkException e) {
          if (S3Errors.isMissing(e)) {
            return false;
          }
          throw e;
        }
      }

      @Override
      public void close() {
        requests.cleanUp(
            "delete " + path(name), client -> isMine(client) && delete(client, location.key(name)));
      }
    };
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
