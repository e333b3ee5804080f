package io.quorate.cli;

import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Removes {@code --hex} and {@code --tuple} from the help of the commands that neither read nor
 * print keys. Scripts may still give them. Stateless.
 */
final class NotationOptions {
  private static final List<String> NAMES = List.of("--hex", "--tuple");

  private static final Pattern WITHOUT_KEYS = Pattern.compile(
      "quorate ((pd|store|namespace|operator|scheduler|safepoint|settings|user|auth) .*|status|compact|backup|archive|migrate"
          + "|server can-stop|recover pd|region (merge|move-peer|transfer-leader|why)|lease (grant|keep-alive|list|revoke)|role (add|delete|list))");

  private NotationOptions() {}

  /** Returns whether the help of a command lists an option. */
  static boolean isListed(CommandSpec command, OptionSpec option) {
    boolean withoutEffect = NAMES.contains(option.longestName())
        && WITHOUT_KEYS.matcher(command.qualifiedName()).matches();
    // Files have no notation for tuples.
    boolean refused = option.longestName().equals("--tuple") && command.name().equals("import");
    // These commands have the namespace as their parameter, or work on all namespaces.
    boolean replaced = option.longestName().equals("--namespace")
        && command.qualifiedName().matches("quorate (namespace .*|recover (show|regions))");
    return !option.hidden() && !withoutEffect && !refused && !replaced;
  }

  /**
   * Creates the help of a command. That changes the order of its options, so it must not be
   * executed afterwards.
   */
  static Help help(CommandSpec command, Help.ColorScheme colors) {
    for (OptionSpec option : List.copyOf(command.options())) {
      if (!option.hidden() && !isListed(command, option)) {
        command.remove(option).addOption(option.toBuilder().hidden(true).build());
      }
    }
    return new GroupedHelp(command, colors);
  }
}
