/** The offline check of a directory. */
@NullMarked
package io.vicinal.server.cli.check;

import org.jspecify.annotations.NullMarked;
