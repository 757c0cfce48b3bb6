package io.vicinal.examples.flinksearch;

/**
 * What a post is, as far as is known.
 *
 * @param original the id of the post that it repeats; its own if it repeats none
 */
public record Verdict(Post post, String original) {
  boolean isOriginal() {
    return original.equals(post.id());
  }
}
