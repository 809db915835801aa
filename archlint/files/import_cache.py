"""Caches results made from deployment files: in memory for the run, and on disk without the words of those files."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator
from functools import cache
from itertools import chain
from typing import Any

from archlint.files.blanking import MARK, ComputedWordError, blank, fill_in, with_expander_words, words_of
from archlint.files.disk_cache import Store, digest
from archlint.files.log import debug
from archlint.files.reads import Read, Recording, without_absent_names
from archlint.manifest.text.decoding import decode_text


class Memory:
    """A cache for one run and, with a `store`, for later runs.

    `texts` are all the texts that an entry was made from, and the key must cover them. An entry without `texts` is
    written as it is.
    """

    def __init__(self, store: Store | None = None, program: str = "") -> None:
        self.store = store
        self._program = program
        self._entries: dict[str, str] = {}
        self._is_trimmed = False
        self._words_of = cache(words_of)

    def key(self, inputs: object) -> str:
        """Return the cache key of the inputs for this program version. Their `repr` must describe them completely."""
        return digest((self._program, inputs))

    def get(self, key: str, texts: Iterable[str] | None = None) -> Any:
        """Return the cached value, or None if there is none. `texts` restore the words that were blanked on disk."""
        if key not in self._entries:
            content = self.store.read(key, is_used=True) if self.store is not None else None
            if content is None:
                return None
            entry = content.decode(errors="surrogatepass")
            self._entries[key] = entry if texts is None or MARK not in entry else fill_in(entry, self._words(texts))
        return json.loads(self._entries[key])

    def put(self, key: str, value: object, texts: Iterable[str] | None = None) -> None:
        """Cache a value for this run and in the store. On disk, the words of `texts` are blanked."""
        entry = json.dumps(value, separators=(",", ":"), ensure_ascii=False)
        self._entries[key] = entry
        if self.store is None:
            return
        if not self._is_trimmed:
            self.store.trim()
            self._is_trimmed = True
        if texts is not None:
            try:
                entry = blank(entry, self._words(texts))
            except ComputedWordError:
                debug("cache: not kept, because it computes a word that may be a credential")
                return
        self.store.write(key, entry.encode(errors="surrogatepass"))

    def put_with_reads(self, question: object, tree: Recording, value: object, *, quotes_files: bool = False) -> None:
        """Cache a value so that it is found only while every recorded read of the tree gives the same answer.

        With `quotes_files`, the words of the files that were read are blanked on disk.
        """
        files = {read: answer for read, answer in tree.answers.items() if isinstance(answer, bytes)}
        # A path that was looked up and doesn't exist may be a password, so it is never written to disk.
        answers = tree.answers if self.store is None else without_absent_names(tree)
        other_reads = [(*read, answer) for read, answer in answers.items() if read not in files]
        # The question finds the names of the files, their contents find the other reads, and these find the value. So
        # the entries of several revisions can exist together.
        contents_key = self.key((question, list(files.items())))
        value_key = self.key((contents_key, json.dumps(other_reads)))
        self.put(value_key, value, _paths_and_texts(files, tree) if quotes_files else None)
        self.put(contents_key, other_reads)
        self.put(self.key(question), [(path, at_most) for _, path, at_most in files])

    def get_with_reads(
        self, question: object, tree: Recording, changed: Collection[str] = (), *, quotes_files: bool = False
    ) -> Any:
        """Return the value cached for the question if the tree still gives the same answers, else None.

        It is also None if the value was made from one of the `changed` files.
        """
        # Follow the three entries that `put_with_reads` wrote: the file names, the other reads, and the value.
        names = self.get(self.key(question))
        if names is None or any(path in changed or tree.real(path) != path for path, _ in names):
            return None
        files: list[Read] = [("content", path, at_most) for path, at_most in names]
        contents_key = self.key((question, [(read, tree.answer(read)) for read in files]))

        other_reads = self.get(contents_key)
        if other_reads is None:
            return None
        for method, path, detail, recorded_answer in other_reads:
            if tree.answer((method, path, detail)) != recorded_answer:
                return None

        value_key = self.key((contents_key, json.dumps(other_reads)))
        texts = _paths_and_texts(files, tree) if quotes_files else None
        try:
            return self.get(value_key, texts)
        except OSError:
            return None

    def _words(self, texts: Iterable[str]) -> list[str]:
        """Return archlint's own words and those of the texts. On disk, an entry has positions in this list instead."""
        return with_expander_words(list(chain.from_iterable(map(self._words_of, texts))))


def _paths_and_texts(files: Iterable[Read], tree: Recording) -> Iterator[str]:
    """Yield the path and then the text of each file that was read.

    Raises OSError if a file has changed since it was read, because its words would have other positions.
    """
    for _, path, at_most in files:
        yield path
        yield decode_text(tree.content(path, int(at_most)))[0]
    if not tree.is_repeatable:
        raise OSError
