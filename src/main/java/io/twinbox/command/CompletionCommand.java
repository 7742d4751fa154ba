package io.twinbox.command;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "completion",
    description =
        "Prints a script that completes commands and options in bash and zsh. Save it, and source it in ~/.bashrc or ~/.zshrc.")
final class CompletionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    String script = AutoComplete.bash("twinbox", spec.root().commandLine());
    // Lets bash complete file names wherever the script has no suggestion.
    script = script.replace("compopt +o default", "compopt -o default");
    // With this option, zsh would stop completing the arguments of the user's own aliases.
    script = script.replaceFirst(" *#.*\\R *setopt COMPLETE_ALIASES\\R", "");
    spec.commandLine().getOut().println(script);
  }
}
