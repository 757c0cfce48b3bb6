/** The commands that define and maintain collections and aliases. */
@NullMarked
package io.vicinal.server.cli.collection;

import org.jspecify.annotations.NullMarked;
