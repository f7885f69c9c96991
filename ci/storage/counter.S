# The cheapest guest with data: one boot sector. Twice a second it writes the next number to the
# second sector of its disk, and reports it on the serial port once the disk has acknowledged it:
#
#   F1a2b000040    boot 1a2b found the number 0x40        W1a2b000041    ... and wrote 0x41
#
# What fails is tried again. It has no ACPI, so it can only be stopped by force.
        .code16
        .set NUMBER, 0x9000
        xor %ax, %ax
        mov %ax, %ds
        mov %ax, %es
        mov %ax, %ss
        mov $0x7000, %sp
        rdtsc
        shl $8, %eax
        mov %eax, boot

        # Each interrupt is expensive for the host: stop the timer, and let the clock tick at 2 Hz.
        mov $0x30, %al
        out %al, $0x43
        out %al, $0x40
        out %al, $0x40
        mov $0x2f0a, %ax
        call set_clock
        mov $0x420b, %ax
        call set_clock
        sti

        mov $0x4200, %ax
        mov $'F', %bl
        call transfer
next:   incl NUMBER
        mov $0x4300, %ax
        mov $'W', %bl
        call transfer
        jmp next

# Register AL of the real-time clock becomes AH.
set_clock:
        out %al, $0x70
        mov %ah, %al
        out %al, $0x71
        ret

# Calls the BIOS's disk function AX at each tick until it succeeds, then reports the letter BL.
transfer:
        hlt
        pusha
        movw $1, packet + 2
        mov $packet, %si
        mov $0x80, %dl
        int $0x13
        popa
        jc transfer
        mov $0x3f8, %dx
        mov %bl, %al
        out %al, %dx
        mov boot, %ebx
        mov $4, %cx
        call digits
        mov NUMBER, %ebx
        shl $8, %ebx
        mov $6, %cx
        call digits
        mov $'\n', %al
        out %al, %dx
        ret

# Prints the first CX hexadecimal digits of EBX.
digits: rol $4, %ebx
        mov %bl, %al
        and $15, %al
        add $'0', %al
        cmp $'9', %al
        jbe 1f
        add $'a' - '9' - 1, %al
1:      out %al, %dx
        loop digits
        ret

boot:   .long 0
packet: .word 16, 1, NUMBER, 0
        .quad 1
        .org 510
        .word 0xaa55
