package io.quorate.cli;

import io.quorate.auth.AuthError;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a mistyped command or option, or one of etcdctl, and names the right one. Pure. */
public final class Suggestions {
  private static final String ETCDCTL = "etcdctl with the client port of a store";

  /** Replacements of commands that Quorate does not have, by their first one or two words. */
  private static final Map<String, String> COMMANDS = Map.ofEntries(
      Map.entry("delete", "'quorate del'"),
      Map.entry("rm", "'quorate del'"),
      Map.entry("set", "'quorate put'"),
      Map.entry("ls", "'quorate range'"),
      Map.entry("list", "'quorate range'"),
      Map.entry("scan", "'quorate range'"),
      Map.entry("start", "'quorate dev' or 'quorate cluster start'"),
      Map.entry("run", "'quorate pd run', 'quorate store run' or 'quorate dev'"),
      Map.entry("health", "'quorate status'"),
      Map.entry("endpoint", "'quorate status'"),
      Map.entry("endpoint hashkv", "'quorate region check'"),
      Map.entry("alarm", "'quorate status'"),
      Map.entry("member", "'quorate store list'"),
      Map.entry("member add", "'quorate store run' with an empty data directory"),
      Map.entry("member remove", "'quorate store drain'"),
      Map.entry("move-leader", "'quorate region transfer-leader'"),
      Map.entry("snapshot", "'quorate backup'"),
      Map.entry("snapshot restore", "'quorate restore'"),
      Map.entry("snapshot status", "'quorate verify'"),
      Map.entry("compaction", "'quorate compact'"),
      Map.entry("defrag", "'quorate compact'; disk space is then freed in the background"),
      Map.entry("make-mirror", "'quorate mirror'"),
      Map.entry("check", "'quorate bench'"),
      Map.entry("grpc-proxy", "'quorate gateway run'"));

  /** Replacements of etcdctl's options. */
  private static final Map<String, String> OPTIONS = Map.ofEntries(
      Map.entry("--endpoints", "--pd with the addresses of the placement drivers, or " + ETCDCTL),
      Map.entry("-w", "--json"),
      Map.entry("--write-out", "--json"),
      Map.entry("--command-timeout", "--timeout"),
      Map.entry("--dial-timeout", "--timeout"),
      Map.entry("--prev-kv", "--prev"),
      Map.entry("--order", "--descending"),
      Map.entry("--password", "--user NAME:PASSWORD or QUORATE_PASSWORD"),
      Map.entry("--new-user-password", "NAME:PASSWORD or --password-stdin"),
      Map.entry("--print-value-only", "'quorate get', which prints only the value"));

  private static final Set<String> RANGE_OPTIONS =
      Set.of("--prefix", "--from-key", "--limit", "--keys-only", "--count-only", "--sort-by");

  private Suggestions() {}

  /**
   * Checks the word after a command that consists of subcommands.
   *
   * @param chosen the command that the first arguments name
   * @throws IllegalArgumentException if the word is not a subcommand
   */
  static void requireKnownCommand(CommandLine chosen, List<String> arguments) {
    CommandSpec spec = chosen.getCommandSpec();
    int depth = spec.qualifiedName().split(" ", -1).length - 1;
    Collection<String> known =
        depth == 0 ? Commands.names() : spec.subcommands().keySet();
    if (depth == arguments.size()
        || known.isEmpty()
        || !spec.positionalParameters().isEmpty()) {
      return;
    }
    String word = arguments.get(depth);
    if (word.startsWith("-")) {
      return;
    }
    if (depth == 0 && Tools.isInCheckout(word)) {
      throw new IllegalArgumentException("'" + word
          + "' needs a checkout of Quorate's sources: run './quorate " + word + "' there");
    }
    Optional<String> replacement = depth > 0
        ? Optional.empty()
        : Optional.ofNullable(COMMANDS.get(
                String.join(" ", arguments.subList(0, Math.min(2, arguments.size())))))
            .or(() -> Optional.ofNullable(COMMANDS.get(word)));
    String advice = replacement
        .map(command -> ": use " + command)
        .or(() -> closest(word, known)
            .map(name -> ": did you mean '" + spec.qualifiedName() + " " + name + "'?"))
        .orElse(depth == 0 ? "" : ": use one of " + String.join(", ", known));
    if (spec.name().equals("bench") && Tools.available().equals(Tools.OF_RELEASE)) {
      advice += "; further benchmarks need a checkout of Quorate's sources";
    }
    throw new IllegalArgumentException("unknown command '" + word + "'" + advice + seeHelp(spec));
  }

  /**
   * Returns the message for a rejected command line. An unknown option explains more than its
   * consequences.
   */
  static String explain(ParameterException failure, List<String> arguments) {
    CommandSpec spec = failure.getCommandLine().getCommandSpec();
    List<String> explained = arguments.stream()
        .takeWhile(argument -> !argument.equals("--"))
        .filter(argument -> argument.matches("(?s)--?\\p{Alpha}.*"))
        .map(argument -> argument.split("=", 2)[0])
        .filter(name -> !spec.optionsMap().containsKey(name))
        .distinct()
        .flatMap(name -> explainOption(name, spec).stream())
        .toList();
    if (!explained.isEmpty()) {
      return String.join("; ", explained) + seeHelp(spec);
    }
    String advice = "";
    if (failure instanceof UnmatchedArgumentException unmatched) {
      if (unmatched.isUnknownOption() && spec.parent() == null) {
        advice = ": options follow the command";
      } else if (unmatched.isUnknownOption() && !spec.positionalParameters().isEmpty()) {
        advice = ": put -- before an argument that starts with a dash";
      } else if (spec.qualifiedName().equals("quorate get")) {
        advice = ": use 'quorate range' for several keys";
      }
    }
    return failure.getMessage() + advice + seeHelp(spec);
  }

  private static Optional<String> explainOption(String name, CommandSpec spec) {
    if (spec.qualifiedName().equals("quorate get") && RANGE_OPTIONS.contains(name)) {
      return Optional.of("'get' reads one key: use 'quorate range KEY " + name + "'");
    }
    boolean server = spec.findOption(ConfigFile.OPTION) != null;
    return (server
            ? EtcdNames.advice(name.replaceFirst("^-+", ""), spec, "--")
            : Optional.<String>empty())
        .map(advice -> name + " is an option of etcd: " + advice)
        .or(() -> Optional.ofNullable(OPTIONS.get(name))
            .map(other -> name + " is an option of etcdctl: use " + other))
        .or(() -> closest(name, spec.optionsMap().keySet())
            .map(other -> "unknown option '" + name + "': did you mean " + other + "?"));
  }

  /** Returns what to add to the message of a failure if the cluster has missed a login. */
  static String login(String message, CommandSpec spec) {
    if (!message.contains(AuthError.USER_EMPTY.text())) {
      return "";
    }
    // A mirror or a migration has two clusters, and the error does not say which one has refused.
    List<String> options = Stream.of("--user", "--to-user", "--etcd-user")
        .filter(spec.optionsMap()::containsKey)
        .map(option -> option + " NAME")
        .toList();
    return options.isEmpty() ? "" : "; to log in, add " + String.join(" or ", options);
  }

  private static String seeHelp(CommandSpec spec) {
    return " (see '" + spec.qualifiedName() + " --help')";
  }

  /** Returns the most similar name, if the difference can be a typing error. */
  public static Optional<String> closest(String typed, Collection<String> names) {
    String word = typed.toLowerCase(Locale.ROOT).replace('_', '-');
    int allowed = Math.min(2, word.replace("-", "").length() / 3);
    return names.stream()
        .filter(name -> Math.abs(name.length() - word.length()) <= allowed)
        .filter(name -> distance(word, name) <= allowed)
        .min(Comparator.comparingInt(name -> distance(word, name)));
  }

  /** Counts inserted, deleted, replaced and swapped characters. */
  private static int distance(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(replaced, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[a.length()][b.length()];
  }
}
