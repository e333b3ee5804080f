package io.quorate.datamove.sink;

import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A directory of JSON files, locked against other processes. {@code feed.json} describes the feed.
 */
public final class FileTarget implements ChangeTarget {
  private static final String PLAN = "feed.json";

  private static final String ID = "feed.id";
  private static final String LOCK = "LOCK";

  private final Path directory;
  private final FileStorage.WriterLock lock;
  private final long maxBytes;
  private final ChangeJson json;

  /**
   * Locks a directory, and creates it if it does not exist.
   *
   * @param maxBytes size of a file
   * @throws ChangeSinkException if another process uses it, or if it has other content
   */
  public FileTarget(Path path, long maxBytes, ChangeJson json) {
    FileStorage storage = new DirectoryStorage(path);
    try {
      requireEmptyOrFeed(storage);
      this.lock = storage.lock(LOCK);
    } catch (StorageException e) {
      throw new ChangeSinkException(e.getMessage() + ", or choose another --to-files", e);
    }
    this.directory = path;
    this.maxBytes = maxBytes;
    this.json = json;
  }

  private static void requireEmptyOrFeed(FileStorage storage) {
    List<String> names = storage.list().stream().map(FileStorage.Entry::name).toList();
    Optional<String> foreign = names.stream()
        .filter(name -> !name.equals(LOCK) && !name.equals("lost+found") && !name.startsWith(PLAN))
        .findFirst();
    if (foreign.isPresent() && !names.contains(PLAN)) {
      throw new ChangeSinkException("directory " + storage + " holds '" + foreign.get()
          + "' but no change feed: choose an empty --to-files");
    }
  }

  @Override
  public FeedPlan plan(FeedPlan fresh) throws IOException {
    Path file = directory.resolve(PLAN);
    if (!FileStatus.exists(file)) {
      DurableFile.replace(file, fresh.encode().getBytes(StandardCharsets.UTF_8));
      return fresh;
    }
    String place = file.toString();
    FeedPlan plan = FeedPlan.parse(Files.readString(file), place);
    plan.requireSameSource(fresh, place, "choose an empty directory");
    return plan;
  }

  @Override
  public String id() {
    return FeedNames.storedId(new DirectoryStorage(directory), ID);
  }

  @Override
  public ChangeSink sink(int part) {
    return new FileSink(directory, part, maxBytes, json);
  }

  @Override
  public void close() {
    lock.close();
  }
}
