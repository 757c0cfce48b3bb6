/** What all commands do alike: subcommands, the version, exit codes and sizes. */
@NullMarked
package io.vicinal.server.cli.convention;

import org.jspecify.annotations.NullMarked;
