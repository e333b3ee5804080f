package io.quorate.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;

/**
 * Writes the files of an archive that follow from the command line; the build of module
 * distribution runs it.
 */
public final class PackageFiles {
  private PackageFiles() {}

  /** The text of each file, by its path in the archive. */
  static Map<String, String> texts() {
    CommandLine root = Quorate.commandLineOfRelease();
    Map<String, String> texts = new TreeMap<>();
    for (OptionReference.Server server : OptionReference.Server.values()) {
      texts.put("conf/" + server.command() + ".properties", OptionReference.file(root, server));
    }
    texts.put("completion/quorate", CompletionCommand.script(root));
    texts.put("completion/_quorate", CompletionCommand.zshFunction(root));
    return texts;
  }

  /** Writes them to the directory that is the only argument. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    for (Map.Entry<String, String> text : texts().entrySet()) {
      Path file = directory.resolve(text.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, text.getValue());
    }
  }
}
