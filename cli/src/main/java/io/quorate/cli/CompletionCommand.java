package io.quorate.cli;

import io.quorate.cli.exit.ExitCode;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate completion}: a script that completes command lines in bash and zsh. */
@Command(
    name = "completion",
    sortOptions = false,
    description = {
      "Prints a script that completes commands and options in bash and zsh.",
      "For the current shell: source <(quorate completion)"
    })
final class CompletionCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--zsh-function",
      description = "Print a file for a directory of zsh's fpath, which must be named _quorate.")
  private boolean zshFunction;

  @Override
  public Integer call() {
    CommandLine root = spec.root().commandLine();
    spec.commandLine().getOut().print(zshFunction ? zshFunction(root) : script(root));
    spec.commandLine().getOut().flush();
    return ExitCode.OK;
  }

  /** For bash, and for a zsh that reads it at its start. */
  static String script(CommandLine root) {
    return AutoComplete.bash(root.getCommandName(), root);
  }

  /** What zsh loads at the first completion, which it must answer, too. */
  static String zshFunction(CommandLine root) {
    return "#compdef " + root.getCommandName() + "\n" + script(root)
        + "\n_bash_complete -o default -F _complete_" + root.getCommandName() + "\n";
  }
}
