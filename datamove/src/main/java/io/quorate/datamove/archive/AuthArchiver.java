package io.quorate.datamove.archive;

import io.quorate.auth.AuthImage;
import io.quorate.client.KvClient;
import io.quorate.datamove.auth.AuthExport;
import io.quorate.datamove.storage.FileStorage.WriterLock;

/**
 * Stores the users and roles of a running archive whenever they change. Not thread-safe. Blocks.
 */
final class AuthArchiver {
  private final KvClient client;
  private final AuthFiles files;
  private final WriterLock lock;
  private Moment unchanged;
  private long authRevision = -1;

  /** @param unchanged up to this moment, an earlier process has archived all their changes */
  AuthArchiver(KvClient client, AuthFiles files, WriterLock lock, Moment unchanged) {
    this.client = client;
    this.files = files;
    this.lock = lock;
    this.unchanged = unchanged;
  }

  /** Archives the changes up to a moment, at which the users and roles had this revision. */
  void archive(Moment moment, long newestAuthRevision) {
    if (newestAuthRevision > authRevision) {
      AuthImage auth = AuthExport.of(client).join();
      Moment by = Moment.now(client.base().placement().oracle().current().join().revision());
      // The revision may be an old one, which a successor's history includes.
      lock.check();
      files.write(new Window(unchanged, by), newestAuthRevision, auth);
      authRevision = newestAuthRevision;
    }
    unchanged = moment;
  }
}
