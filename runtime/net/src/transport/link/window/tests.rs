use std::collections::VecDeque;

use proptest::collection::vec;
use proptest::prelude::*;

use super::*;

#[derive(Clone, Debug)]
enum Step {
    Append { length: usize },
    Gap { count: u64 },
    Write,
    Reconnect,
    Acknowledge { ahead: u64 },
    DropWritten,
    DropOldest { size: usize },
}

fn any_step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (0..200_usize).prop_map(|length| Step::Append { length }),
        2 => (CHUNK_BYTES / 4..2 * CHUNK_BYTES).prop_map(|length| Step::Append { length }),
        1 => (1..5_u64).prop_map(|count| Step::Gap { count }),
        4 => Just(Step::Write),
        1 => Just(Step::Reconnect),
        3 => prop_oneof![0..8_u64, Just(1 << 40)].prop_map(|ahead| Step::Acknowledge { ahead }),
        1 => Just(Step::DropWritten),
        1 => (0..4 * CHUNK_BYTES).prop_map(|size| Step::DropOldest { size }),
    ]
}

struct Frame {
    bytes: Vec<u8>,
    numbers: u64,
    is_message: bool,
    is_written_now: bool,
    is_written_ever: bool,
}

/// A window as a plain list of frames.
struct Model {
    first: u64,
    frames: VecDeque<Frame>,
}

impl Model {
    fn push(&mut self, bytes: Vec<u8>, numbers: u64, is_message: bool) {
        let frame =
            Frame { bytes, numbers, is_message, is_written_now: false, is_written_ever: false };
        self.frames.push_back(frame);
    }

    fn count(&self, condition: impl Fn(&Frame) -> bool) -> usize {
        self.frames.iter().filter(|frame| frame.is_message && condition(frame)).count()
    }

    fn size(&self) -> usize {
        let bytes: usize = self.frames.iter().map(|frame| frame.bytes.len()).sum();
        bytes + MESSAGE_BYTES * self.count(|_| true)
    }

    fn remove_while(&mut self, condition: impl Fn(&Self, &Frame) -> bool) -> u64 {
        let mut messages = 0;
        while self.frames.front().is_some_and(|frame| condition(self, frame)) {
            let frame = self.frames.pop_front().unwrap();
            self.first += frame.numbers;
            messages += u64::from(frame.is_message);
        }
        messages
    }

    fn write(&mut self) -> (Chunk, Vec<u8>) {
        let mut chunk = Chunk { first: self.first, next: self.first };
        let mut bytes = Vec::new();
        for frame in &mut self.frames {
            if frame.is_written_now {
                chunk.first += frame.numbers;
            } else if bytes.len() < CHUNK_BYTES {
                bytes.extend(&frame.bytes);
                (frame.is_written_now, frame.is_written_ever) = (true, true);
            } else {
                break;
            }
            chunk.next += frame.numbers;
        }
        (chunk, bytes)
    }
}

fn apply(step: Step, fill: u8, window: &Window, model: &mut Model) {
    let mut bytes = Vec::new();
    match step {
        Step::Append { length } => {
            frame::append_frame(&mut bytes, |bytes| {
                bytes.extend([1; 16]);
                bytes.resize(bytes.len() + length, fill);
            });
            window.append(&bytes, 1);
            model.push(bytes, 1, true);
        }
        Step::Gap { count } => {
            window.append_gap(count);
            frame::append_gap(&mut bytes, count);
            model.push(bytes, count, false);
        }
        Step::Write => assert!((window.take_chunk(&mut bytes), bytes) == model.write()),
        Step::Reconnect => {
            let numbers: u64 = model.frames.iter().map(|frame| frame.numbers).sum();
            assert_eq!(window.rewind(), Chunk { first: model.first, next: model.first + numbers });
            model.frames.iter_mut().for_each(|frame| frame.is_written_now = false);
        }
        Step::Acknowledge { ahead } => {
            let number = model.first + ahead;
            window.acknowledge(number);
            model.remove_while(|model, frame| {
                frame.is_written_now && model.first + frame.numbers <= number
            });
        }
        Step::DropWritten => {
            assert_eq!(window.drop_written(), model.remove_while(|_, frame| frame.is_written_ever));
        }
        Step::DropOldest { size } => {
            let expected = model.remove_while(|model, _| model.size() > size);
            assert_eq!(window.drop_oldest(size), expected);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_window_behaves_like_a_list_of_frames(first in 0..9_u64, steps in vec(any_step(), 1..60)) {
        let window = Window::new(first, 0);
        let mut model = Model { first, frames: VecDeque::new() };
        for (fill, step) in (0..).zip(steps) {
            apply(step, fill, &window, &mut model);
            let frames: Vec<&[u8]> = model.frames.iter().map(|frame| &frame.bytes[..]).collect();
            prop_assert!(window.copy_frames() == frames.concat());
            prop_assert_eq!(window.oldest_number(), model.first);
            prop_assert_eq!(window.message_count(), model.count(|_| true));
            prop_assert_eq!(window.unwritten_count(), model.count(|frame| !frame.is_written_ever));
        }
    }
}
