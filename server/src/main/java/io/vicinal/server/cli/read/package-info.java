/** The commands that search, get and count records. */
@NullMarked
package io.vicinal.server.cli.read;

import org.jspecify.annotations.NullMarked;
