package io.quorate.datamove.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.api.Internal;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.file.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Stores a JSON object with a checksum as one more field. Stateless.
 *
 * @hidden
 */
@Internal
public final class CheckedJson {
  private static final String CHECKSUM = "checksum";
  private static final ObjectMapper JSON = new ObjectMapper();

  private CheckedJson() {}

  public static byte[] encode(Object value) {
    ObjectNode object = JSON.valueToTree(value);
    String checksum = Checksums.hex(object.toString());
    return object.put(CHECKSUM, checksum).toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a file. One of an earlier release has no checksum.
   *
   * @param type a record. It rejects unknown fields, and so a corrupt name of the checksum
   * @throws IOException if the file is corrupt
   */
  public static <T> T read(FileStorage storage, String name, Class<T> type) throws IOException {
    try (InputStream in = storage.read(name)) {
      JsonNode tree =
          JSON.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(in);
      if (!(tree instanceof ObjectNode object)) {
        throw new IOException("it is no JSON object");
      }
      JsonNode checksum = object.remove(CHECKSUM);
      if (checksum != null && !checksum.asText().equals(Checksums.hex(object.toString()))) {
        throw new IOException("checksum mismatch");
      }
      return JSON.treeToValue(object, type);
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }
}
