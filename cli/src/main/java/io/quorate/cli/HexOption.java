package io.quorate.cli;

import java.util.regex.Pattern;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Removes {@code --hex} from the help of the commands that neither read nor print keys. Scripts may still give it. Stateless. */
final class HexOption {
  static final String NAME = "--hex";

  private static final Pattern WITHOUT_KEYS = Pattern.compile(
      "quorate ((pd|store|operator|scheduler|safepoint|user|auth) .*|status|compact|backup|archive|migrate"
          + "|recover pd|region (merge|move-peer|transfer-leader|why)|lease (grant|keep-alive|list|revoke)|role (add|delete|list))");

  private HexOption() {}

  /** Returns whether the help of a command lists an option. */
  static boolean isListed(CommandSpec command, OptionSpec option) {
    return !option.hidden()
        && !(option.longestName().equals(NAME)
            && WITHOUT_KEYS.matcher(command.qualifiedName()).matches());
  }

  /** Creates the help of a command. That changes the order of its options, so it must not be executed afterwards. */
  static Help help(CommandSpec command, Help.ColorScheme colors) {
    OptionSpec option = command.findOption(NAME);
    if (option != null && !option.hidden() && !isListed(command, option)) {
      command.remove(option).addOption(option.toBuilder().hidden(true).build());
    }
    return new Help(command, colors);
  }
}
