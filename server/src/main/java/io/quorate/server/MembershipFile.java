package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.file.Checksums;
import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import io.quorate.proto.ServerMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** Reads and writes what a server keeps of PD's records. Stateless. Blocks on disk I/O. */
final class MembershipFile {
  private static final int FORMAT = 1;

  private MembershipFile() {}

  /**
   * Returns an empty membership if the file does not exist, as in the directories of older
   * versions.
   */
  static ServerMembership read(Path file) throws IOException {
    if (!FileStatus.exists(file)) {
      return ServerMembership.getDefaultInstance();
    }
    String text = new String(Files.readAllBytes(file), UTF_8);
    String body = text.substring(text.indexOf('\n') + 1);
    if (!text.startsWith(header(body))) {
      throw new IOException(file + " is corrupt, or has another format than " + FORMAT);
    }
    return ServerMembership.parseFrom(Base64.getDecoder().decode(body.strip()));
  }

  /** Replaces the file atomically. It is durable when the method returns. */
  static void write(Path file, ServerMembership membership) throws IOException {
    String body = Base64.getEncoder().encodeToString(membership.toByteArray()) + "\n";
    DurableFile.replace(file, (header(body) + body).getBytes(UTF_8));
  }

  private static String header(String body) {
    return "kind=membership format=" + FORMAT + " checksum=" + Checksums.hex(body) + "\n";
  }
}
