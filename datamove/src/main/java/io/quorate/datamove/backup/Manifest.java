package io.quorate.datamove.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.Api;
import io.quorate.client.backup.BackupException;
import io.quorate.file.Checksums;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Description of a backup. It is written last: a backup without a manifest, or with a wrong
 * checksum, is invalid. Pure.
 *
 * @param format format version of the whole backup
 * @param clusterId id of the cluster in hexadecimal
 * @param revision revision of the backup
 * @param takenMillis time of the backup by the wall clock, only for display
 * @param keys number of keys in all files
 * @param leases leases that existed at the revision or had keys
 * @param files in key order
 */
@Api
public record Manifest(
    int format,
    String clusterId,
    long revision,
    long takenMillis,
    long keys,
    List<BackupLease> leases,
    List<BackupFile> files) {
  public static final String NAME = "manifest.json";
  /** The oldest format. Format 3 adds users and roles. */
  public static final int FORMAT = 2;

  /**
   * The format that is written. It adds the list of namespaces. Older versions refuse it, since
   * they would restore it without its tenants.
   */
  static final int FORMAT_WITH_NAMESPACES = 4;

  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

  private static final ObjectMapper MAPPER = new ObjectMapper();

  /**
   * One file of a backup.
   *
   * @param name name in the backup's directory
   * @param kind kind of the content
   * @param keys number of keys
   * @param bytes length of the file
   * @param checksum CRC-32C of the whole file
   */
  public record BackupFile(String name, String kind, long keys, long bytes, long checksum) {
    public static final String KEYS = "keys";

    /** Kind of the file with the users and roles. It has no block if there are none. */
    static final String AUTH = "auth";

    /** Kind of the file with the {@link BackupIndex}. */
    static final String NAMESPACES = "namespaces";
  }

  /**
   * One lease.
   *
   * @param ttlSeconds granted time to live; 0 if the lease ended during the backup
   */
  public record BackupLease(long id, long ttlSeconds) {}

  public Manifest {
    leases = List.copyOf(leases);
    files = List.copyOf(files);
  }

  /** Returns two lines: the manifest and its CRC-32C. */
  String encode() {
    try {
      String json = MAPPER.writeValueAsString(this);
      return json + "\n" + Checksums.hex(json) + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  static Manifest decode(String text) {
    String[] lines = text.split("\n", -1);
    if (lines.length < 2 || !lines[1].strip().equals(Checksums.hex(lines[0]))) {
      throw new BackupException("the manifest is corrupt: checksum mismatch");
    }
    try {
      int format = MAPPER.readTree(lines[0]).path("format").asInt();
      if (format < FORMAT || format > FORMAT_WITH_NAMESPACES) {
        throw new BackupException("the backup has format " + format + ", this version reads "
            + FORMAT + " to " + FORMAT_WITH_NAMESPACES + ": use the version that wrote it");
      }
      Manifest manifest = MAPPER.readValue(lines[0], Manifest.class);
      // A path could name a file in the backup of another tenant.
      if (manifest.files().stream()
          .anyMatch(file -> !FILE_NAME.matcher(String.valueOf(file.name())).matches())) {
        throw new BackupException("the manifest is corrupt: it names a file outside its directory");
      }
      return manifest;
    } catch (JsonProcessingException e) {
      throw new BackupException("the manifest is corrupt: " + e.getOriginalMessage(), e);
    }
  }
}
