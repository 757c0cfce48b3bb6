package io.vicinal.server.cli.convention;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * What every command has: {@code --help}, {@code --version}, and a heading for the example in its
 * footer. Picocli adds the annotation of a subclass to this one.
 */
@Command(
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    footerHeading = "%nExample:%n")
public abstract class StandardCommand {
  /** This command as picocli has read it. */
  @Spec protected CommandSpec spec;
}
